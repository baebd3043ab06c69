package store

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	pb "store.dev/store/storev1"
)

const (
	minAttemptTimeout = 500 * time.Millisecond
	// No retry starts with less time left. It would probably time out, and turn a definite failure into an unknown one.
	minRetryTime = 20 * time.Millisecond
	// Retries of a write must end well within the ten minutes for which the members keep its response.
	maxWriteTimeout = 5 * time.Minute
)

// caller runs unary calls with retries and failover. Generated stubs use it as their connection.
type caller struct {
	*Client
	total      time.Duration
	perAttempt time.Duration
	maxWait    func() time.Duration // Limits the wait for one member after an outage. Without it, the call does not wait.
	mutates    bool
	atMostOnce bool // The request may lack an operation id, so it is not repeated after an unknown outcome.
}

// calls returns the caller for ordinary requests. An attempt leaves time for other members, in case one hangs.
func (c *Client) calls() caller {
	perAttempt := c.timeout
	if len(c.members.all) > 1 {
		perAttempt = max(c.timeout/3, minAttemptTimeout)
	}
	return caller{Client: c, total: c.timeout, perAttempt: perAttempt}
}

// callsWithin returns a caller that tries several members within a TTL, whatever the client's timeout is.
func (c *Client) callsWithin(ttl time.Duration) caller {
	calls := c.calls()
	if len(c.members.all) > 1 {
		calls.perAttempt = min(calls.perAttempt, max(ttl/9, minAttemptTimeout), 5*time.Second)
	}
	return calls
}

// renewals returns the caller for renewals and heartbeats, which does not depend on the client's timeout.
func (c *Client) renewals(ttl time.Duration, maxWait func() time.Duration) caller {
	calls := caller{Client: c, total: min(ttl, 30*time.Second), maxWait: maxWait}
	calls.perAttempt = calls.total
	if len(c.members.all) > 1 {
		calls.perAttempt = max(calls.total/9, minAttemptTimeout)
	}
	return calls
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
	c.total, c.mutates = time.Until(deadline), true
	if result, err = send(c, id); err == nil {
		c.observeRevision(result.GetHeader().GetRevision())
	}
	return result, err
}

func (c caller) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	return c.retry(ctx, func(ctx context.Context, m *member) (bool, error) {
		var remote peer.Peer // gRPC sets it only if the request was given to a connection.
		err := m.calls.Invoke(ctx, method, request, reply, append(slices.Clip(options), grpc.Peer(&remote))...)
		return remote.Addr != nil, err
	})
}

// NewStream opens a stream on the first member that is reachable.
func (c caller) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (stream grpc.ClientStream, err error) {
	m := c.members.pick(nil)
	for range c.members.all {
		if stream, err = m.waits.NewStream(ctx, desc, method, options...); err == nil || ctx.Err() != nil {
			break
		}
		m = m.next
	}
	return stream, err
}

type attemptFunc func(context.Context, *member) (sent bool, err error)

// retry runs attempts until one succeeds, an error is permanent, or the time is over.
func (c caller) retry(ctx context.Context, attempt attemptFunc) error {
	deadline := time.Now().Add(c.total)
	if own, ok := ctx.Deadline(); ok && own.Before(deadline) {
		deadline = own
	}
	var history attemptHistory
	var m *member
	var token *loadedToken
	for attempts, timeouts := 1, 0; ; attempts++ {
		left := time.Until(deadline)
		switch {
		case isClosed(c.disconnected):
			return history.result(closedError("client"))
		case ctx.Err() != nil:
			return history.interrupted(ctx.Err())
		case left <= 0:
			return history.interrupted(context.DeadlineExceeded)
		case left < minRetryTime && attempts > 1:
			c.sleep(ctx, left)
			continue
		}
		m = c.members.pick(m)
		if !history.maybeApplied { // Members do not recognize the operation id under a token with other roles.
			token = c.token.get(tokenReloadInterval)
		}
		began, wait := time.Now(), c.outageWait(m)
		err := c.try(context.WithValue(ctx, tokenKey{}, token), m, left, wait, attempt)
		if err == nil {
			return nil
		}
		history.add(m, err, c.mutates)
		if !err.Code.retryable() && (history.maybeApplied || !c.token.replaces(token.value, err)) {
			return history.result(err)
		}
		if c.atMostOnce && history.maybeApplied && ctx.Err() == nil && time.Now().Before(deadline) {
			return history.result(err)
		}
		if wait > 0 && time.Since(began) >= wait {
			// The next member gets an attempt at once, because little of the TTL is left.
			deadline, attempts = time.Now().Add(max(time.Until(deadline), c.perAttempt)), 1
		}
		if err.Code == codeDeadline {
			if timeouts++; timeouts == 3 {
				c.perAttempt *= 3 // The whole cluster is slow, and short attempts would all fail.
			}
		}
		c.sleep(ctx, min(c.retryDelay(attempts, err), time.Until(deadline)))
	}
}

// outageWait returns how much longer the call waits for the member after an outage.
func (c caller) outageWait(m *member) time.Duration {
	if c.maxWait == nil {
		return 0
	}
	return c.members.outage.remaining(m, c.maxWait())
}

// try runs one attempt, whose timeout is at least wait, and records what its failure says about the member.
func (c caller) try(ctx context.Context, m *member, left, wait time.Duration, attempt attemptFunc) *Error {
	began := time.Now()
	left = max(left, wait)
	deadline := began.Add(min(left, max(c.perAttempt, wait)))
	attemptCtx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	sent, failure := attempt(attemptCtx, m)
	if failure == nil {
		m.timingOutSince.Store(nil)
		return nil
	}
	err := translate(failure, sent)
	if !err.Code.memberFault() || errors.Is(ctx.Err(), context.Canceled) || err.Code.starting() && c.outageWait(m) > 0 {
		return err
	}
	timedOut := err.Code == codeDeadline || !time.Now().Before(deadline)
	if timedOut && left >= min(c.perAttempt, c.total-minRetryTime) {
		c.members.leave(m)
		m.markUnresponsive()
	} else if !timedOut || !sent || m.recordTimeout(began) >= c.perAttempt { // One short deadline proves nothing.
		c.members.leave(m)
	}
	return err
}

// retryDelay is zero until each member has been tried, unless a member asks for a delay.
func (c caller) retryDelay(attempts int, err *Error) time.Duration {
	millis, _ := strconv.ParseInt(err.Details["retry_after_ms"], 10, 32)
	delay := time.Duration(millis) * time.Millisecond
	if attempts < len(c.members.all) && err.Code != codeOverloaded {
		return delay
	}
	return max(delay, backoff(attempts-len(c.members.all), 500*time.Millisecond))
}

func backoff(failures int, limit time.Duration) time.Duration {
	return jitter(min(25*time.Millisecond<<min(max(failures, 0), 10), limit))
}

// jitter returns a random duration from half of d to d.
func jitter(d time.Duration) time.Duration { return d/2 + rand.N(d/2+1) }

// sleep waits for d. It returns false if ctx ends or the client disconnects first.
func (c *Client) sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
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

func (h *attemptHistory) add(m *member, err *Error, mutates bool) {
	if h.messages == nil {
		h.messages = map[string]string{}
	}
	if err.Code != codeDeadline || h.messages[m.address] == "" { // A timeout explains less than an earlier error.
		h.messages[m.address] = err.Message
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
	return caller{Client: c, total: c.timeout, perAttempt: c.timeout, mutates: true, atMostOnce: true}
}
