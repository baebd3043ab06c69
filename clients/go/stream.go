package store

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	maxStreams       = 8000 // Below a member's default limits of streams per connection and subscriptions per stream.
	maxStreamBackoff = 2 * time.Second
	// A stream that has lasted this long reconnects with the shortest backoff.
	stableStreamAge = 5 * time.Second
)

// errRestart makes a stream start again at once. It says nothing about the member, and does not make the stream stale.
var errRestart = errorf("RESTART", "restart the stream")

// streamFunc opens a stream with [open], and reads it until it fails. Its context ends when the stream must move.
type streamFunc func(context.Context) error

// resumable keeps a watch, subscription, observer or lock wait running. It has the client's only loop that reopens streams.
type resumable struct {
	client *Client
	what   string
	kind   workKind
	ctx    context.Context // Its cause says why the stream has ended for good.
	cancel context.CancelCauseFunc

	established chan struct{} // Closed once the initial state has arrived, from the cluster or a cache.
	establish   func()
	current     atomic.Bool // The stream has caught up since its last failure.

	// Only the stream's goroutine uses these fields.
	opened    *attempt // The attempt that has opened the running stream, if any.
	interrupt context.CancelCauseFunc
	failures  int // Since the stream was last stable.

	mu      sync.Mutex
	history attemptHistory
}

func (c *Client) newResumable(kind workKind, what string) *resumable {
	r := &resumable{client: c, kind: kind, what: what, established: make(chan struct{})}
	r.ctx, r.cancel = context.WithCancelCause(c.ctx)
	r.establish = sync.OnceFunc(func() { close(r.established) })
	return r
}

func (r *resumable) close() { r.cancel(closedError(r.what)) }

// err also looks at the client, whose contexts end one after the other.
func (r *resumable) err() error {
	if err := context.Cause(r.ctx); err != nil {
		return err
	}
	return context.Cause(r.client.ctx)
}

// caughtUp notes that the stream has the cluster's current state.
func (r *resumable) caughtUp() { r.current.Store(true) }

func (r *resumable) stale() bool { return !r.current.Load() || r.err() != nil }

// start runs the stream in the background, and waits until it is established. After an error, the stream is closed.
func (r *resumable) start(ctx context.Context, stream streamFunc) error {
	r.client.spawn(func() {
		err := r.run(stream)
		if r.err() == nil && isClosed(r.established) {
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
	for r.err() == nil {
		err := r.runOnce(stream)
		if err == nil {
			return nil
		}
		if err == errRestart || r.err() != nil {
			continue
		}
		address := "the cluster"
		if a := r.opened; a != nil {
			address, err = a.link.endpoint.address, a.link.explain(err, a.token)
			c.links.failed(a.link, err.Code, longestOutageWait)
			if time.Since(a.began) > stableStreamAge {
				r.failures = 0
			}
			if err.Code == ErrUnauthenticated && c.links.replaced(r.ctx, a.link, a.token) {
				continue
			}
		}
		kind := kindCall
		if isClosed(r.established) {
			kind = r.kind
		}
		if !c.retries(kind, err.Code) {
			return err
		}
		r.record(address, err)
		c.sleep(r.ctx, backoff(r.failures-1, maxStreamBackoff))
	}
	return r.err()
}

func (r *resumable) runOnce(stream streamFunc) *Error {
	ctx, cancel := context.WithCancelCause(r.ctx)
	defer cancel(nil)
	r.opened, r.interrupt = nil, cancel
	switch err := stream(ctx); {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return translate(context.Cause(ctx), true)
	default:
		return streamError(err)
	}
}

func streamError(err error) *Error {
	if err == io.EOF {
		return errorf(codeConnectionLost, "the member closed the stream")
	}
	return translate(err, true)
}

// open starts a stream like a call, whose response is the stream's first message. The attempts may overlap, so send
// must not change shared state. The stream lasts until the context of send ends.
func open[S any](ctx context.Context, r *resumable, send func(context.Context, *attempt) (S, error)) (stream S, err error) {
	calls := r.client.calls()
	calls.total, calls.perAttempt, calls.streams = 0, min(calls.perAttempt, maxAttemptTimeout), true
	calls.maxBackoff, calls.onFailure = maxStreamBackoff, r.record
	calls.maxWait = func() time.Duration { return longestOutageWait }
	winner, err := calls.retry(ctx, func(ctx context.Context, a *attempt) (any, error) { return send(ctx, a) })
	if err != nil {
		return stream, err
	}
	r.opened = winner
	interrupt := r.interrupt
	stop := context.AfterFunc(winner.staying, func() {
		cause := context.Cause(winner.staying)
		if cause != errRestart { // The stream's goroutine may be waiting for the application.
			r.current.Store(false)
		}
		interrupt(cause)
	})
	context.AfterFunc(ctx, func() { stop() })
	return winner.result.(S), nil
}

// started is a gRPC stream with its first message.
type started[M any] struct {
	stream interface{ Recv() (M, error) }
	first  M
}

func receiveFirst[M any](stream interface{ Recv() (M, error) }) (started[M], error) {
	first, err := stream.Recv()
	return started[M]{stream, first}, err
}

// each passes the messages to handle, until it or the stream fails.
func (s started[M]) each(handle func(M) error) (err error) {
	for message := s.first; err == nil; message, err = s.stream.Recv() {
		if err := handle(message); err != nil {
			return err
		}
	}
	return err
}

// record makes the stream stale, and keeps the failure for the error of start. During an outage, it logs about once a minute.
func (r *resumable) record(address string, err *Error) {
	r.current.Store(false)
	r.mu.Lock()
	newRefusal := !err.Code.memberFault() && (r.history.last == nil || r.history.last.Code != err.Code)
	r.history.add(address, err, false)
	r.mu.Unlock()
	if r.failures++; (newRefusal || r.failures%40 == 1) && isClosed(r.established) && r.err() == nil {
		r.client.log.Warn("store: stream interrupted; retrying", "stream", r.what, "member", address, "error", err)
	}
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
