package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Code is an error code of docs/reference/errors.md. Every code is a target for errors.Is, including those without a
// constant: errors.Is(err, store.Code("QUOTA_EXCEEDED")).
type Code string

func (c Code) Error() string { return string(c) }

// The outcomes of a failed call. Every [Error] matches exactly one of them, in addition to its own code.
const (
	ErrNotApplied     Code = "NOT_APPLIED"     // The call certainly changed nothing.
	ErrOutcomeUnknown Code = "OUTCOME_UNKNOWN" // The write may have taken effect, or may still take effect.
	ErrAlreadyApplied Code = "ALREADY_APPLIED" // The write took effect, but its large response was lost.
)

// The codes that applications commonly handle.
const (
	ErrClosed                Code = "CLOSED"       // The application has closed the client or the resource.
	ErrNoInstances           Code = "NO_INSTANCES" // No instance of the service may get traffic.
	ErrCompacted             Code = "COMPACTED"
	ErrConfigNotFound        Code = "CONFIG_NOT_FOUND"
	ErrInvalidArgument       Code = "INVALID_ARGUMENT"
	ErrLeaseNotFound         Code = "LEASE_NOT_FOUND"
	ErrLockLost              Code = "LOCK_LOST"
	ErrLockNotHeld           Code = "LOCK_NOT_HELD"
	ErrPermissionDenied      Code = "PERMISSION_DENIED"
	ErrPlaceholderUnresolved Code = "PLACEHOLDER_UNRESOLVED"
	ErrTooLarge              Code = "TOO_LARGE"
	ErrUnauthenticated       Code = "UNAUTHENTICATED"
	ErrUnreachable           Code = "UNREACHABLE"
	ErrWaitTimeout           Code = "WAIT_TIMEOUT"
)

const (
	codeCanceled       Code = "CANCELED"
	codeConnectionLost Code = "CONNECTION_LOST"
	codeDeadline       Code = "DEADLINE_EXCEEDED"
	codeInternal       Code = "INTERNAL"
	codeOverloaded     Code = "OVERLOADED"
	codeResultTooLarge Code = "RESULT_TOO_LARGE"
	codeUnimplemented  Code = "UNIMPLEMENTED"
)

// starting reports whether a member that is still starting responds with this code.
func (c Code) starting() bool {
	return c == "NO_LEADER" || c == "NOT_READY" || c == "REVISION_NOT_REACHED"
}

// ambiguous reports whether an attempt that failed with this code may have been applied.
func (c Code) ambiguous() bool {
	switch c {
	case ErrOutcomeUnknown, codeConnectionLost, codeDeadline, codeCanceled, codeInternal, "STALE_OPERATION":
		return true
	}
	return false
}

// conclusive reports whether the code is the state machine's result for an operation id, and so covers all attempts.
func (c Code) conclusive() bool {
	return c == ErrAlreadyApplied || c == ErrLeaseNotFound || c == ErrLockNotHeld || c == codeResultTooLarge
}

// Error is the type of the client's errors. If a call was cancelled or ran out of time, its error also matches
// context.Canceled or context.DeadlineExceeded.
type Error struct {
	Code    Code
	Message string
	Details map[string]string // For example, "compact_revision".

	unknown bool
	cause   error
}

func (e *Error) Error() string { return "store: " + string(e.Code) + ": " + e.Message }

// Unwrap returns the error that led to this one, or nil.
func (e *Error) Unwrap() error { return e.cause }

// Is matches the error's code and its outcome.
func (e *Error) Is(target error) bool {
	switch target {
	case ErrOutcomeUnknown:
		return e.unknown
	case ErrNotApplied:
		return !e.unknown && e.Code != ErrAlreadyApplied
	}
	return target == e.Code
}

func errorf(code Code, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

func closedError(what string) *Error { return errorf(ErrClosed, "the %s is closed", what) }

// contextError converts the result of Context.Err.
func contextError(err error) *Error {
	code := codeCanceled
	if errors.Is(err, context.DeadlineExceeded) {
		code = codeDeadline
	}
	return &Error{Code: code, Message: err.Error(), cause: err}
}

// translate converts the error of one attempt. A gRPC status does not say whether the request was sent.
func translate(err error, sent bool) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	s := status.Convert(err)
	for _, detail := range s.Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Domain == "store.dev" {
			return &Error{Code: Code(info.Reason), Message: s.Message(), Details: info.Metadata}
		}
	}
	e := &Error{Code: codeConnectionLost, Message: s.Message()}
	switch {
	case !sent || strings.Contains(e.Message, "INADEQUATE_SECURITY"): // A TLS port refuses plaintext unread.
		e.Code = ErrUnreachable
		e.Message += connectionHint(e.Message)
	case s.Code() == codes.DeadlineExceeded:
		e.Code, e.Message = codeDeadline, "no response in time"
	case s.Code() == codes.Unimplemented:
		e.Code = codeUnimplemented
		e.Message += "; check that this is the client port of Store 0.3.0 or newer"
	case s.Code() == codes.Unauthenticated:
		e.Code = ErrUnauthenticated
	case s.Code() == codes.PermissionDenied:
		e.Code = ErrPermissionDenied
	case containsAny(e.Message, "trying to send message larger", "exceeds maximum size"):
		e.Code = ErrTooLarge
	case strings.Contains(e.Message, "error while marshaling"):
		e.Code = ErrInvalidArgument
	}
	return e
}

// connectionHint names the setting to check. gRPC reports the cause of a failed connection only as text.
func connectionHint(message string) string {
	switch {
	case strings.Contains(message, "unknown authority"):
		return "; set STORE_CA to the CA that signed the member's certificate"
	case containsAny(message, "certificate is valid for", "cannot validate certificate for"):
		return "; set STORE_SERVER_NAME to a name in the member's certificate"
	case strings.Contains(message, "remote error: tls"):
		return "; check the port, and the client certificate in STORE_CERT"
	case containsAny(message, "handshake failed: EOF", "handshake failed: read"):
		return "; a proxy or the member has dropped the connection, or the member serves plaintext"
	case strings.Contains(message, "not look like a TLS handshake"):
		return "; if the member serves plaintext instead of TLS, unset STORE_CA"
	case containsAny(message, "server preface", "INADEQUATE_SECURITY"):
		return "; check the port, and set STORE_CA if the member requires TLS"
	case strings.Contains(message, "refused"):
		return "; check STORE_ENDPOINTS, and that the member is running"
	}
	return ""
}

func containsAny(text string, parts ...string) bool {
	for _, part := range parts {
		if strings.Contains(text, part) {
			return true
		}
	}
	return false
}
