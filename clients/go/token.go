package store

import (
	"bytes"
	"cmp"
	"context"
	"strings"
	"sync/atomic"
	"time"
)

const (
	maxTokenBytes = 48 << 10
	// The client calls a TokenFunc at most every minTokenPause, and every tokenFuncInterval if its token has no expiry.
	minTokenPause     = 500 * time.Millisecond
	tokenFuncInterval = time.Minute
	// After a refusal, a call waits for up to this many reads, in case one fails.
	refusedTokenReads = 3
)

// TokenFunc returns a token and its expiry, which is zero if it is unknown. The client calls it before the first request,
// after half of the time until the expiry (or after a minute), and when a member refuses the token. Calls never overlap.
// The function must return when its context ends, and must not use the client that calls it.
type TokenFunc func(context.Context) (token string, expires time.Time, err error)

// tokenSource has the newest valid token.
type tokenSource struct {
	name     string        // Names the token in errors.
	read     TokenFunc     // Nil if the token cannot change.
	interval time.Duration // Between reads of a token without an expiry.
	pause    time.Duration // The least time between reads.

	loaded  atomic.Pointer[loadedToken] // fmt does not follow this pointer, so it never prints the token.
	failure atomic.Pointer[Error]       // Of the last read.
	due     atomic.Pointer[time.Time]

	turn   chan struct{} // A lock whose wait can be cancelled. It guards readAt.
	readAt time.Time
}

// loadedToken is identified by its address. Its value is empty if the client has no token.
type loadedToken struct {
	value   string
	headers map[string]string
	// principal tells whether a write may be repeated under the next token. Once this one is refused, it is too late to ask.
	principal atomic.Pointer[string]
	asking    atomic.Bool
}

func newTokenSource(s *settings) (*tokenSource, error) {
	t := &tokenSource{name: "the token of STORE_TOKEN or WithToken", turn: make(chan struct{}, 1)}
	t.due.Store(&time.Time{})
	t.loaded.Store(&loadedToken{})
	if s.tokenFunc != nil {
		t.name, t.read, t.interval, t.pause = "the token of WithTokenFunc", s.tokenFunc, tokenFuncInterval, minTokenPause
		return t, nil
	}
	value, source := s.get("STORE_TOKEN"), "STORE_TOKEN"
	if value == "" {
		return t, nil
	}
	if file, ok := strings.CutPrefix(value, "@"); ok {
		read := func(context.Context) (string, time.Time, error) {
			content, err := readFile(file)
			return string(bytes.TrimSpace(content)), time.Time{}, err
		}
		var err error
		if value, _, err = read(context.Background()); err != nil {
			return nil, errorf(ErrInvalidArgument, "STORE_TOKEN: %v", err)
		}
		source = "the token file " + file
		if t.name = "the token in " + file; !isPipe(file) {
			t.read, t.interval = read, credentialInterval
		}
	}
	if !validToken(value) {
		return nil, errorf(ErrInvalidArgument, "%s has no token (expected: one line of 1 to %d ASCII characters, not UTF-16)", source, maxTokenBytes)
	}
	t.loaded.Store(newLoadedToken(value))
	return t, nil
}

func validToken(token string) bool {
	return token != "" && len(token) <= maxTokenBytes &&
		!strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' })
}

func newLoadedToken(value string) *loadedToken {
	return &loadedToken{value: value, headers: map[string]string{"authorization": "Bearer " + value}}
}

func (t *tokenSource) current() *loadedToken { return t.loaded.Load() }

// untilDue is short, because a refusal may bring a token that is due earlier.
func (t *tokenSource) untilDue() time.Duration {
	return min(time.Until(*t.due.Load()), credentialInterval)
}

// get returns the token for a request. It waits only for the first result of a TokenFunc.
func (t *tokenSource) get(ctx context.Context, deadline func() time.Time) (*loadedToken, *Error) {
	token := t.current()
	if token.value != "" || t.read == nil {
		return token, nil
	}
	ctx, cancel := context.WithDeadline(ctx, deadline())
	defer cancel()
	if t.reload(ctx, token); t.current() == token {
		return nil, cmp.Or(t.failure.Load(), errorf(ErrUnauthenticated, "%s did not arrive in time", t.name))
	}
	return t.current(), nil
}

// reload looks for a successor of a token. While there is no valid one, the last token stays.
func (t *tokenSource) reload(ctx context.Context, last *loadedToken) {
	if t.read == nil {
		return
	}
	asked := time.Now()
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
	case <-ctx.Done():
		return
	}
	if t.current() != last || t.readAt.After(asked) {
		return
	}
	select {
	case <-time.After(time.Until(t.readAt.Add(t.pause))):
	case <-ctx.Done():
		return
	}
	t.readAt = time.Now()
	value, expires, err := t.read(ctx)
	next := t.interval
	switch {
	case err != nil:
		t.failure.Store(&Error{Code: ErrUnauthenticated, Message: "cannot get " + t.name + ": " + err.Error(), cause: err})
		next = credentialInterval
	case !validToken(value):
		t.failure.Store(errorf(ErrUnauthenticated, "%s is not one line of 1 to %d ASCII characters", t.name, maxTokenBytes))
		next = credentialInterval
	default:
		if t.failure.Store(nil); value != last.value {
			t.loaded.Store(newLoadedToken(value))
		}
		if !expires.IsZero() {
			next = max(time.Until(expires)/2, credentialInterval)
		}
	}
	due := time.Now().Add(next)
	t.due.Store(&due)
}
