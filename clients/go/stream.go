package store

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"
)

const (
	maxStreams       = 8000 // Below a member's default limits of streams per connection and subscriptions per stream.
	maxStreamBackoff = 2 * time.Second
	// A stream that has lasted this long reconnects with the shortest backoff.
	stableStreamAge = 5 * time.Second
)

// errRestart makes a stream start again at once. It says nothing about the member.
var errRestart = errors.New("restart the stream")

// streamFunc runs a stream on one member until it fails. It calls responded for each message.
type streamFunc func(ctx context.Context, m *member, responded func()) error

// resumable keeps a watch, subscription, observer or lock wait running across failures of members.
type resumable struct {
	client *Client
	what   string
	ctx    context.Context // Its cause says why the stream has ended for good.
	cancel context.CancelCauseFunc

	established chan struct{} // Closed once the initial state has arrived.
	establish   func()
	// An application may never notice the end of a subscription, so that keeps trying after a permission or quota is lost.
	outlastsRefusal bool

	mu      sync.Mutex
	history attemptHistory
}

func (c *Client) newResumable(what string) *resumable {
	r := &resumable{client: c, what: what, established: make(chan struct{})}
	r.ctx, r.cancel = context.WithCancelCause(c.ctx)
	r.establish = sync.OnceFunc(func() { close(r.established) })
	return r
}

func (r *resumable) close() { r.cancel(closedError(r.what)) }

func (r *resumable) err() error { return context.Cause(r.ctx) }

// start runs the stream in the background, and waits until it is established. After an error, the stream is closed.
func (r *resumable) start(ctx context.Context, stream streamFunc) error {
	r.client.spawn(func() {
		err := r.run(stream)
		if r.ctx.Err() == nil && isClosed(r.established) {
			r.client.log.Error("store: stream failed permanently", "stream", r.what, "error", err)
		}
		r.cancel(err)
	})
	ctx, cancel := context.WithTimeout(ctx, r.client.timeout)
	defer cancel()
	select {
	case <-r.established:
	case <-r.ctx.Done():
	case <-ctx.Done():
		r.mu.Lock()
		defer r.mu.Unlock()
		r.cancel(r.history.interrupted(ctx.Err()))
		return r.err()
	}
	if isClosed(r.established) {
		return nil
	}
	return r.err()
}

// run repeats the stream until it returns nil, fails permanently or is closed.
func (r *resumable) run(stream streamFunc) error {
	c := r.client
	defer c.streams.Add(-1)
	if c.streams.Add(1) > maxStreams {
		return errorf(ErrTooLarge, "the client has %d watches, subscriptions and lock waits; close some, or watch a prefix", maxStreams)
	}
	var failed *member
	for failures := 0; r.ctx.Err() == nil; {
		m, token, began := c.members.pick(failed), c.token.current(), time.Now()
		responded, failure := r.attempt(m, failures, stream)
		if failure == nil {
			return nil
		}
		if failed = nil; failure == errRestart || r.ctx.Err() != nil {
			continue
		}
		err := translate(failure, true)
		transient := c.transient(err) || r.outlastsRefusal && (err.Code == ErrPermissionDenied || err.Code == "QUOTA_EXCEEDED")
		if !err.Code.retryable() && !c.token.replaces(token, err) && !(isClosed(r.established) && transient) {
			return err
		}
		if err.Code.memberFault() && !(err.Code.starting() && c.members.outage.remaining(m, longestOutageWait) > 0) {
			failed = m
			c.members.leave(m)
		}
		if responded && time.Since(began) > stableStreamAge {
			failures = 0
		}
		r.record(m, err, failures)
		c.sleep(r.ctx, backoff(failures, maxStreamBackoff))
		failures++
	}
	return r.err()
}

// attempt runs the stream once. It gives up if the first message is late, or a call finds the member unresponsive.
func (r *resumable) attempt(m *member, failures int, stream streamFunc) (bool, error) {
	ctx, cancel := context.WithCancelCause(r.ctx)
	defer cancel(nil)
	giveUp := func() { cancel(errorf(codeDeadline, "no response in time")) }
	defer m.onUnresponsive(giveUp)()
	// The timeout grows, so that the stream also starts on a cluster that is slow.
	timeout := min(r.client.calls().perAttempt, 5*time.Second) * time.Duration(1+min(failures/3, 3))
	timer := time.AfterFunc(max(timeout, r.client.members.outage.remaining(m, longestOutageWait)), giveUp)
	defer timer.Stop()
	responded := false
	err := stream(ctx, m, func() {
		if !responded {
			responded = true
			timer.Stop()
		}
	})
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	} else if err == io.EOF {
		err = errorf(codeConnectionLost, "the member closed the stream")
	}
	return responded, err
}

// record keeps a failure for the error of start. During an outage, it logs about once a minute.
func (r *resumable) record(m *member, err *Error, failures int) {
	r.mu.Lock()
	newRefusal := !err.Code.retryable() && (r.history.last == nil || r.history.last.Code != err.Code)
	r.history.add(m, err, false)
	r.mu.Unlock()
	if (newRefusal || failures%40 == 0) && isClosed(r.established) {
		r.client.log.Warn("store: stream interrupted; retrying", "stream", r.what, "member", m.address, "error", err)
	}
}

// transient reports whether background work should go on after err. A token in a file may yet be replaced.
func (c *Client) transient(err error) bool {
	code := translate(err, true).Code
	return code.retryable() || code == codeInternal || code == codeCanceled || code == ErrUnauthenticated && c.token.file != ""
}

// receive waits for the next value of a stream.
func receive[T any](ctx context.Context, r *resumable, values <-chan T) (value T, err error) {
	if err := r.err(); err != nil {
		return value, err
	}
	select {
	case value = <-values:
		return value, nil
	case <-r.ctx.Done():
		return value, r.err()
	case <-ctx.Done():
		return value, contextError(ctx.Err())
	}
}

// replace puts a value into a channel of capacity 1, in place of an unread one. The channel must have only one sender.
func replace[T any](latest chan T, value T) {
	select {
	case <-latest:
	default:
	}
	latest <- value
}
