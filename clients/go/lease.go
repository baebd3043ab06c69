package store

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	pb "store.dev/store/storev1"
)

// renewalInterval is capped, so that the holder of a long TTL soon learns of a revocation or a restore.
func renewalInterval(ttl time.Duration) time.Duration { return min(ttl/3, 30*time.Second) }

// releasePeriod is how long the client tries to release what it has given up, unless the TTL is longer. After an outage
// the cluster restarts the TTL, so a lock or an instance would otherwise linger.
const releasePeriod = 10 * time.Minute

// keepReleasing repeats a revocation or deregistration that has failed with err.
func (c *Client) keepReleasing(ttl time.Duration, err error, send func(context.Context, caller) error) {
	calls, deadline := c.callsWithin(ttl), time.Now().Add(max(ttl, releasePeriod))
	calls.maxBackoff, calls.maxWait = maxStreamBackoff, func() time.Duration { return longestOutageWait }
	for err != nil && c.transient(err) && time.Now().Before(deadline) && c.sleep(c.ctx, jitter(time.Second)) {
		err = send(c.ctx, calls)
	}
}

// release is the result of a revocation or deregistration. That runs in the background, so that it also happens if
// the caller's context has ended.
type release struct {
	done chan struct{}
	err  error // Set before done is closed.
}

func (r *release) finish(err error) {
	r.err = err
	close(r.done)
}

func (r *release) wait(ctx context.Context) error {
	select {
	case <-r.done:
		return r.err
	case <-ctx.Done():
		err := contextError(ctx.Err())
		err.unknown = true
		return err
	}
}

// Lease is a lease that the client renews until it is revoked or lost.
//
// The client counts the TTL from the moment before it sent the last acknowledged renewal. The leader counts from a
// later moment, so the lease expires here first.
type Lease struct {
	client  *Client
	id      int64
	ttl     time.Duration
	lock    string // The name of the lock that this lease was granted for, if any.
	ctx     context.Context
	cancel  context.CancelCauseFunc
	revoked release

	mu      sync.Mutex
	expires time.Time
	grant   *pb.RenewLockRequest // Set once the lock is held. Renewals then also verify that it still is.
}

// Lease grants a lease with a TTL from one second to one year.
func (c *Client) Lease(ctx context.Context, ttl time.Duration) (*Lease, error) {
	return c.grantLease(ctx, ttl, "")
}

func (c *Client) grantLease(ctx context.Context, ttl time.Duration, lock string) (*Lease, error) {
	if ttl < time.Second || ttl > 365*day {
		return nil, invalid("TTL", ttl.String(), "one second to one year")
	}
	sent := time.Now()
	reply, err := write(ctx, c.callsWithin(ttl), func(conn caller, id *pb.OperationId) (*pb.LeaseGrantResponse, error) {
		return pb.NewLeaseClient(conn).Grant(ctx, &pb.LeaseGrantRequest{Namespace: c.namespace, Operation: id, TtlMs: ttl.Milliseconds()})
	})
	if err != nil {
		return nil, err
	}
	ttl = time.Duration(reply.TtlMs) * time.Millisecond
	l := &Lease{client: c, id: reply.LeaseId, ttl: ttl, lock: lock, expires: sent.Add(ttl), revoked: release{done: make(chan struct{})}}
	if time.Since(sent) > ttl/3 { // After a slow grant, too little of the TTL is certain.
		if l.expires, err = l.renew(ctx, c.callsWithin(ttl)); err != nil {
			history := attemptHistory{maybeApplied: true} // The lease may exist until it expires.
			return nil, history.result(translate(err, true))
		}
	}
	l.ctx, l.cancel = context.WithCancelCause(c.ctx)
	if !c.spawn(l.run) {
		return nil, closedError("client")
	}
	return l, nil
}

// ID returns the id for [WithLease].
func (l *Lease) ID() int64 { return l.id }

// Context returns a context that ends when the lease is lost or revoked.
func (l *Lease) Context() context.Context { return l.ctx }

// Err returns nil while the lease is valid, [ErrClosed] after Revoke, and otherwise the reason for the loss. It reads
// the clock, so it is also right just after a pause of the process.
func (l *Lease) Err() error {
	if !time.Now().Before(l.expiry()) {
		l.lose(errorf(ErrLeaseNotFound, "lease %d could not be renewed within its TTL of %v", l.id, l.ttl))
	}
	return context.Cause(l.ctx)
}

// Revoke revokes the lease, which deletes its keys. If ctx ends or the cluster is unavailable, the client goes on
// trying in the background. If the lease is known to be lost, Revoke returns the reason.
func (l *Lease) Revoke(ctx context.Context) error {
	if l.Err() == nil {
		l.cancel(closedError("lease"))
	}
	if context.Cause(ctx) == l.Err() { // The caller has passed the lease's own context, which has just ended.
		ctx = context.WithoutCancel(ctx)
	}
	return l.revoked.wait(ctx)
}

func (l *Lease) expiry() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.expires
}

func (l *Lease) lose(err *Error) {
	if l.lock != "" {
		err = &Error{Code: ErrLockLost, Message: "lock " + l.lock + " is lost: " + err.Message, cause: err}
	}
	l.cancel(err)
}

func (l *Lease) run() {
	c := l.client
	l.keepAlive()
	lost := !errors.Is(l.Err(), ErrClosed)
	if lost {
		c.log.Warn("store: lease lost", "lease", l.id, "error", l.Err())
		l.revoked.finish(l.Err())
	}
	err := l.revoke(context.Background(), c.callsWithin(l.ttl))
	if !lost {
		l.revoked.finish(err)
	}
	c.keepReleasing(l.ttl, err, l.revoke)
}

// keepAlive renews the lease until its context ends.
func (l *Lease) keepAlive() {
	c := l.client
	watchdog := time.AfterFunc(time.Until(l.expiry()), func() { _ = l.Err() })
	defer watchdog.Stop()
	logged := false
	warn := func(_ string, err *Error) {
		if !logged && l.Err() == nil {
			logged = true
			c.log.Warn("store: lease renewal failed; retrying", "lease", l.id, "error", err)
		}
	}
	for failures := 0; ; {
		due := l.expiry().Add(renewalInterval(l.ttl) - l.ttl)
		if !c.sleep(l.ctx, max(time.Until(due), backoff(failures, time.Second))) {
			return
		}
		expires, err := l.renew(l.ctx, c.renewals(l.ttl, l.maxWait, warn))
		switch {
		case l.Err() != nil:
			return
		case err == nil:
			failures, logged = 0, false
			l.mu.Lock()
			l.expires = expires
			l.mu.Unlock()
			watchdog.Reset(time.Until(expires))
		case c.transient(err):
			failures++
			warn("", translate(err, true))
		default:
			l.lose(translate(err, true))
		}
	}
}

// maxWait is half of the time that the lease has left. It expires here even if a new leader has restarted its TTL.
func (l *Lease) maxWait() time.Duration { return time.Until(l.expiry()) / 2 }

// renew renews the lease once, and returns its new expiry.
func (l *Lease) renew(ctx context.Context, calls caller) (time.Time, error) {
	winner, err := calls.retry(ctx, func(ctx context.Context, a *attempt) (any, error) { return l.sendRenewal(ctx, a.link.calls) })
	if err != nil {
		return time.Time{}, err
	}
	return winner.began.Add(time.Duration(winner.result.(int64)) * time.Millisecond), nil
}

func (l *Lease) sendRenewal(ctx context.Context, conn *connection) (ttlMs int64, err error) {
	l.mu.Lock()
	grant := l.grant
	l.mu.Unlock()
	if grant != nil {
		reply, err := pb.NewLocksClient(conn).RenewLock(ctx, grant)
		return reply.GetTtlMs(), err
	}
	stream, err := pb.NewLeaseClient(conn).KeepAlive(ctx)
	if err != nil {
		return 0, translate(err, false)
	}
	err = stream.Send(&pb.LeaseKeepAliveRequest{Namespace: l.client.namespace, LeaseIds: []int64{l.id}})
	if err != nil && err != io.EOF {
		return 0, err
	}
	_ = stream.CloseSend() // It never fails.
	reply, err := stream.Recv()
	if err != nil {
		return 0, err
	}
	_, _ = stream.Recv() // Reading to the end avoids a reset of the stream; servers limit the rate of resets.
	if len(reply.Results) != 1 || reply.Results[0].TtlMs == 0 {
		return 0, errorf(ErrLeaseNotFound, "lease %d has expired or was revoked", l.id)
	}
	return reply.Results[0].TtlMs, nil
}

func (l *Lease) revoke(ctx context.Context, calls caller) error {
	_, err := write(ctx, calls, func(conn caller, id *pb.OperationId) (*pb.LeaseRevokeResponse, error) {
		return pb.NewLeaseClient(conn).Revoke(ctx, &pb.LeaseRevokeRequest{Namespace: conn.namespace, Operation: id, LeaseId: l.id})
	})
	if errors.Is(err, ErrLeaseNotFound) {
		return nil
	}
	return err
}
