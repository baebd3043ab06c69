package store

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// maxOverlap limits the attempts of one call that are in flight.
const maxOverlap = 3

// attemptFunc sends a request on the attempt's link. It must return when its context ends.
type attemptFunc func(context.Context, *attempt) (any, error)

// attempt is one request of a call.
type attempt struct {
	credential
	link     *link
	began    time.Time
	overlaps bool // An earlier attempt is in flight, and may still write to the call's reply.
	ctx      context.Context
	cancel   context.CancelFunc

	result any
	err    *Error

	late      bool            // Its time has passed without a response.
	abandoned bool            // The call has cancelled it.
	staying   context.Context // Set on success. It ends when the link's streams must move.
}

// call runs attempts until one succeeds, an error is permanent, or the time is over. An attempt that is late runs on
// beside the next one, so a member that hangs costs one attempt's time, and a slow one still gets the whole timeout.
//
// One goroutine at a time uses a call: the caller's, or a timer's while the caller's is still in the first attempt.
type call struct {
	caller
	ctx      context.Context
	send     attemptFunc
	deadline time.Time // Zero if there is none.

	// Members recognize an operation id only under the same identity, so a write that may have been applied keeps it.
	token    *loadedToken
	identity atomic.Pointer[string]

	running  []*attempt
	results  chan *attempt
	newest   *attempt  // The attempt whose time is running; nil between attempts.
	due      time.Time // When newest is late, or else when the next attempt starts.
	failed   *link     // The link of the last attempt that should have gone to another member.
	timeouts int
	failures int
	history  attemptHistory

	winner  *attempt
	failure *Error // Once it is set, no attempt starts.
}

// retry returns the attempt that has succeeded. The first attempt runs in this goroutine, so most calls start no other.
func (c caller) retry(ctx context.Context, send attemptFunc) (*attempt, error) {
	k := &call{caller: c, ctx: ctx, send: send, results: make(chan *attempt, 1)}
	if c.total > 0 {
		k.deadline = time.Now().Add(c.total)
	}
	if own, ok := ctx.Deadline(); ok && (c.total == 0 || own.Before(k.deadline)) {
		k.deadline = own
	}
	if err := k.interruption(); err != nil {
		return nil, err
	}
	if first := k.begin(); first != nil {
		var supervised sync.WaitGroup
		supervised.Add(1)
		supervise := func() {
			defer supervised.Done()
			k.supervise()
		}
		timer := time.AfterFunc(c.perAttempt, supervise)
		if k.run(first); timer.Stop() {
			supervise()
		}
		supervised.Wait()
	}
	switch {
	case k.winner != nil:
		return k.winner, nil
	case k.failure != nil:
		return nil, k.history.result(k.failure)
	}
	return nil, k.interruption()
}

// interruption returns the error of a call that must stop, whatever its attempts return.
func (k *call) interruption() *Error {
	switch {
	case isClosed(k.disconnected):
		return k.history.result(closedError("client"))
	case k.ctx.Err() != nil:
		return k.history.interrupted(k.ctx.Err())
	case hasPassed(k.deadline):
		return k.history.interrupted(context.DeadlineExceeded)
	}
	return nil
}

// supervise returns when no attempt is in flight, and none will start.
func (k *call) supervise() {
	for k.winner == nil && k.failure == nil && (len(k.results) > 0 || k.interruption() == nil) {
		k.step()
	}
	for len(k.running) > 0 {
		k.settle(<-k.results)
	}
}

// step waits for one event, and handles it.
func (k *call) step() {
	if len(k.results) > 0 {
		k.settle(<-k.results)
		return
	}
	due := k.due
	if !k.deadline.IsZero() && due.Add(minRetryTime).After(k.deadline) {
		due = k.deadline
	}
	timer := time.NewTimer(time.Until(due))
	defer timer.Stop()
	var moved <-chan struct{} // Another call may find the link unresponsive first.
	if k.newest != nil && !k.atMostOnce {
		moved = k.links.moved(k.newest.link)
	}
	select {
	case a := <-k.results:
		k.settle(a)
		return
	case <-timer.C:
	case <-moved:
	case <-k.ctx.Done():
	case <-k.disconnected:
	}
	if k.interruption() != nil {
		return
	}
	if late := k.newest; late != nil {
		late.late, k.newest, k.failed, k.due = true, nil, late.link, time.Now()
		k.timeouts++
		k.links.timedOut(late.link, late.began, k.perAttempt)
		k.report(late, errUnresponsive, false)
	} else if a := k.begin(); a != nil {
		go k.run(a)
	}
}

// begin prepares the next attempt. It returns nil if the call has failed, or already has an attempt on the link.
func (k *call) begin() *attempt {
	if !k.mayBeApplied() {
		k.identity.Store(nil)
		if k.token, k.failure = k.links.token.get(k.ctx, k.tokenDeadline); k.failure != nil {
			k.abandon(k.running...)
			return nil
		}
	}
	l, err := k.links.acquire(k.failed)
	if err != nil {
		k.failure = translate(err, false)
		return nil
	}
	if slices.ContainsFunc(k.running, func(a *attempt) bool { return a.link == l && !a.abandoned }) {
		k.links.skip(l)
		k.links.release(l)
		k.due = time.Now().Add(jitter(maxCallBackoff))
		return nil
	}
	if len(k.running) >= maxOverlap {
		k.abandon(k.running[1 : len(k.running)-maxOverlap+2]...) // On a slow cluster, the oldest finishes first.
	}
	a := &attempt{credential: credential{token: k.token}, link: l, began: time.Now(), overlaps: len(k.running) > 0}
	if k.mutates && !k.atMostOnce {
		a.pinned = &k.identity
		k.learnPrincipal(l)
	}
	if k.deadline.IsZero() {
		a.ctx, a.cancel = context.WithCancel(a.in(k.ctx))
	} else {
		a.ctx, a.cancel = context.WithDeadline(a.in(k.ctx), k.deadline)
	}
	k.running, k.newest = append(k.running, a), a
	k.due = a.began.Add(max(patience(k.perAttempt, k.timeouts), k.outageWait(l)))
	return a
}

func (k *call) run(a *attempt) {
	var err error
	if a.result, err = k.send(a.ctx, a); err != nil {
		a.err = streamError(err)
	}
	k.results <- a
}

func (k *call) abandon(attempts ...*attempt) {
	for _, a := range attempts {
		a.abandoned = true
		a.cancel()
	}
}

// settle handles the result of an attempt.
func (k *call) settle(a *attempt) {
	k.running = slices.DeleteFunc(k.running, func(other *attempt) bool { return other == a })
	won := a.err == nil && k.winner == nil && !(a.abandoned && k.streams)
	if won {
		k.winner, a.staying = a, k.links.succeeded(a.link, a.late)
		k.abandon(k.running...)
	}
	if won && k.streams {
		context.AfterFunc(a.ctx, func() { k.links.release(a.link) })
		return
	}
	defer k.links.release(a.link)
	defer a.cancel()
	switch {
	case a.err == nil:
	case a.abandoned:
		k.history.maybeApplied = k.history.maybeApplied || k.mutates && a.err.Code.ambiguous()
	case a.otherIdentity.Load():
		k.failure = errorf(ErrUnauthenticated, "%s now names another identity", k.links.tls.name)
	default:
		k.handleFailure(a, a.link.explain(a.err, a.token))
	}
}

func (k *call) handleFailure(a *attempt, err *Error) {
	k.blame(a, err)
	k.failures++
	switch reaction := err.Code.reaction(kindCall); {
	case k.interruption() != nil && (reaction == reactMove || err.Code == codeCanceled):
		if err.Code != ErrUnreachable || k.history.messages[a.link.endpoint.address] == "" { // It was cut off while connecting.
			k.history.add(a.link.endpoint.address, err, k.mutates)
		}
	case reaction == reactRenewed && k.renew(a):
		k.history.add(a.link.endpoint.address, err, k.mutates)
	case reaction == reactRenewed: // An earlier attempt may have been let in, so it runs on.
		if k.failure = err; !k.mutates {
			k.abandon(k.running...)
		}
	case reaction == reactFail, k.atMostOnce && err.Code.ambiguous():
		k.history.add(a.link.endpoint.address, err, k.mutates)
		k.failure = err
		k.abandon(k.running...)
	default:
		k.report(a, err, k.mutates)
	}
	if k.newest == a {
		k.newest, k.due = nil, time.Now().Add(k.retryDelay(err))
		if k.failed = nil; err.Code.memberFault() {
			k.failed = a.link
		}
	}
}

func (k *call) report(a *attempt, err *Error, mutates bool) {
	k.history.add(a.link.endpoint.address, err, mutates)
	if k.onFailure != nil {
		k.onFailure(a.link.endpoint.address, err)
	}
}

// blame records what a failure says about the link.
func (k *call) blame(a *attempt, err *Error) {
	switch {
	case a.late || k.ctx.Err() == context.Canceled:
	case err.Code != codeDeadline && !hasPassed(k.deadline):
		k.links.failed(a.link, err.Code, k.longestWait())
	case err.Code.memberFault() && k.outageWait(a.link) == 0:
		k.links.timedOut(a.link, a.began, k.perAttempt)
		if err.Code == ErrUnreachable || !hasPassed(k.deadline) || time.Since(a.began) >= k.total-minRetryTime {
			k.links.skip(a.link)
		}
	}
}

func (k *call) longestWait() time.Duration {
	if k.maxWait == nil {
		return 0
	}
	return k.maxWait()
}

func (k *call) outageWait(l *link) time.Duration {
	if k.maxWait == nil {
		return 0
	}
	return k.links.outageWait(l, k.maxWait())
}

// retryDelay is zero until each endpoint has been tried, unless a member asks for a delay.
func (k *call) retryDelay(err *Error) time.Duration {
	millis, _ := strconv.ParseInt(err.Details["retry_after_ms"], 10, 32)
	delay := time.Duration(millis) * time.Millisecond
	if k.failures < len(k.links.endpoints) && err.Code != codeOverloaded {
		return delay
	}
	return max(delay, backoff(k.failures-len(k.links.endpoints), k.maxBackoff))
}

func (k *call) mayBeApplied() bool { return k.history.maybeApplied || k.mutates && len(k.running) > 0 }

func (k *call) tokenDeadline() time.Time { return cmp.Or(k.deadline, time.Now().Add(k.timeout)) }

// learnPrincipal asks, beside the first write under a token that may be replaced, whose token that is.
func (k *call) learnPrincipal(l *link) {
	c, token := k.Client, k.token
	if c.links.token.read == nil || token.principal.Load() != nil || token.asking.Swap(true) {
		return
	}
	c.links.share(l)
	c.spawn(func() {
		defer c.links.release(l)
		defer token.asking.Store(false)
		_ = l.whoAmI(c.ctx, l.calls, token, c.timeout) // After a failure, the next write asks again.
	})
}

// renew reports whether the call can go on with the successor of a credential that was refused.
func (k *call) renew(refused *attempt) bool {
	ctx, cancel := context.WithDeadline(k.ctx, k.tokenDeadline())
	defer cancel()
	if !k.links.replaced(ctx, refused.link, refused.token) {
		return false
	}
	next := k.links.token.current()
	if !k.mayBeApplied() || next == k.token {
		return true
	}
	before := k.token.principal.Load()
	if before == nil || refused.link.whoAmI(ctx, refused.link.calls, next, k.perAttempt) != nil || *next.principal.Load() != *before {
		return false
	}
	k.token = next
	return true
}
