package store

import (
	"context"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

const (
	minAttemptTimeout = 500 * time.Millisecond
	// Work that must fit within a TTL, and the start of a stream, wait at most this long before they try another link.
	maxAttemptTimeout = 5 * time.Second
	maxCallBackoff    = 500 * time.Millisecond
	// No retry starts with less time left. It would probably time out, and turn a definite failure into an unknown one.
	minRetryTime = 20 * time.Millisecond
	// Retries of a write must end well within the ten minutes for which the members keep its response.
	maxWriteTimeout = 5 * time.Minute
)

// caller has the rules for the attempts of a call. Generated stubs use it as their connection.
type caller struct {
	*Client
	total      time.Duration // 0 lets the call go on until its context ends.
	perAttempt time.Duration // After this time without a response, the next attempt starts.
	maxBackoff time.Duration
	maxWait    func() time.Duration // Limits the wait for one link after an outage. Without it, the call does not wait.
	onFailure  func(address string, err *Error)
	mutates    bool
	atMostOnce bool // The request may lack an operation id, so it is not repeated after an unknown outcome.
	streams    bool // The attempt that succeeds keeps its link until the call's context ends.
}

// calls returns the caller for ordinary requests. An attempt leaves time for other members, in case one hangs.
func (c *Client) calls() caller {
	return caller{Client: c, total: c.timeout, perAttempt: max(c.timeout/3, minAttemptTimeout), maxBackoff: maxCallBackoff}
}

// callsWithin returns a caller that tries several members within a TTL, whatever the client's timeout is.
func (c *Client) callsWithin(ttl time.Duration) caller {
	calls := c.calls()
	calls.perAttempt = min(calls.perAttempt, max(ttl/9, minAttemptTimeout), maxAttemptTimeout)
	return calls
}

// renewals returns the caller for renewals and heartbeats, which does not depend on the client's timeout.
func (c *Client) renewals(ttl time.Duration, maxWait func() time.Duration, onFailure func(string, *Error)) caller {
	perAttempt := max(min(ttl, 30*time.Second)/9, minAttemptTimeout)
	return caller{Client: c, perAttempt: perAttempt, maxBackoff: maxCallBackoff, maxWait: maxWait, onFailure: onFailure}
}

type response interface{ GetHeader() *pb.ResponseHeader }

// write runs send with a new operation id, and with a connection that repeats the request under that id.
func write[R response](ctx context.Context, c caller, send func(caller, *pb.OperationId) (R, error)) (result R, err error) {
	deadline := time.Now().Add(min(c.total, maxWriteTimeout))
	queued, cancel := context.WithDeadline(ctx, deadline)
	id, err := c.operations.begin(queued)
	cancel()
	if err != nil {
		return result, err
	}
	defer c.operations.end(id)
	c.total, c.mutates = max(time.Until(deadline), 1), true
	if result, err = send(c, id); err == nil {
		c.observeRevision(result.GetHeader().GetRevision())
	}
	return result, err
}

func (c caller) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	winner, err := c.retry(ctx, func(ctx context.Context, a *attempt) (any, error) {
		own := reply
		if a.overlaps {
			own = reflect.New(reflect.TypeOf(reply).Elem()).Interface()
		}
		return own, a.link.calls.Invoke(ctx, method, request, own, options...)
	})
	if err == nil && winner.overlaps {
		proto.Reset(reply.(proto.Message))
		proto.Merge(reply.(proto.Message), winner.result.(proto.Message))
	}
	return err
}

// NewStream opens a stream on the first endpoint that is reachable.
func (c caller) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if _, err := c.links.token.get(ctx, func() time.Time { return time.Now().Add(c.timeout) }); err != nil {
		return nil, err
	}
	for attempts := 1; ; attempts++ {
		l, err := c.links.acquire(nil)
		if err != nil {
			return nil, err
		}
		stream, err := l.waits.NewStream(ctx, desc, method, options...)
		if err == nil {
			context.AfterFunc(stream.Context(), func() { c.links.release(l) })
			return stream, nil
		}
		if c.links.release(l); ctx.Err() != nil || attempts == len(c.links.endpoints) {
			return nil, err
		}
	}
}

// patience lengthens the time of an attempt after many timeouts, because the whole cluster may be slow.
func patience(perAttempt time.Duration, timeouts int) time.Duration {
	return perAttempt * time.Duration(1+min(timeouts/6, 3))
}

func backoff(failures int, limit time.Duration) time.Duration {
	return jitter(min(25*time.Millisecond<<min(max(failures, 0), 10), limit))
}

// jitter returns a random duration from half of d to d.
func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d/2+1) }

// sleep waits for d. It returns false if ctx ends or the client disconnects first.
func (c *Client) sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return ctx.Err() == nil
	case <-ctx.Done():
	case <-c.disconnected:
	}
	return false
}

// attemptHistory combines the failed attempts of a call into one error.
type attemptHistory struct {
	last         *Error
	messages     map[string]string // By address, so that a member that is down does not hide another one's TLS error.
	maybeApplied bool
}

func (h *attemptHistory) add(address string, err *Error, mutates bool) {
	if h.messages == nil {
		h.messages = map[string]string{}
	}
	if err.Code != codeDeadline || h.messages[address] == "" { // A timeout explains less than an earlier error.
		h.messages[address] = err.Message
	}
	h.last = err
	h.maybeApplied = h.maybeApplied || mutates && err.Code.ambiguous()
}

// interrupted returns the error of a call that was cancelled or ran out of time.
func (h *attemptHistory) interrupted(cause error) *Error {
	err := contextError(cause)
	if h.last != nil && err.Code == codeDeadline {
		var lines []string
		for address, message := range h.messages {
			lines = append(lines, address+": "+message)
		}
		slices.Sort(lines)
		err.Code, err.Details, err.Message = h.last.Code, h.last.Details, strings.Join(lines, " | ")
	}
	return h.result(err)
}

// result adds the outcome of the whole call to its last error.
func (h *attemptHistory) result(last *Error) *Error {
	if !h.maybeApplied || last.Code.conclusive() {
		return last
	}
	err := *last
	err.unknown = true
	err.Message = "the write may have taken effect: " + last.Message
	if !last.Code.ambiguous() {
		err.Code, err.cause = ErrOutcomeUnknown, errors.Join(last.Code, last.cause)
	}
	return &err
}

// Conn returns a connection for the stubs of package storev1, with the client's TLS settings and token. Set the
// namespace in each request. A unary call has the client's timeout, returns an [Error], and moves to another member
// only while it has certainly not been applied. A stream returns gRPC's errors, and is not resumed.
func (c *Client) Conn() grpc.ClientConnInterface {
	calls := c.calls()
	calls.perAttempt, calls.mutates, calls.atMostOnce = max(c.timeout, minAttemptTimeout), true, true
	return calls
}
