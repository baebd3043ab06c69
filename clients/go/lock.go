package store

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	pb "store.dev/store/storev1"
)

// abandonTimeout limits how long a failed acquisition waits for the removal of its queue entry before it returns.
const abandonTimeout = time.Second

// Lock is a held exclusive lock, or the leadership of an election.
//
// Each acquisition has a lease of its own. Two acquisitions of one process therefore exclude each other. Revoking the
// lease removes the queue entry, and also fails a request for the lock that is still in flight at a slow member.
type Lock struct {
	lease *Lease
	token int64
}

// Lock waits until the lock is granted or ctx ends. If the process dies, the lock is released after the TTL. If the
// cluster is unavailable for the TTL, the wait fails with [ErrLockLost].
func (c *Client) Lock(ctx context.Context, name string, ttl time.Duration) (*Lock, error) {
	return c.Campaign(ctx, name, nil, ttl)
}

// TryLock is like Lock, but fails with [ErrWaitTimeout] if the lock is held.
func (c *Client) TryLock(ctx context.Context, name string, ttl time.Duration) (*Lock, error) {
	return c.acquire(ctx, &pb.LockRequest{Name: name}, ttl)
}

// Campaign waits to become the leader of an election: the holder of a lock, which publishes a value for [Client.Observe].
func (c *Client) Campaign(ctx context.Context, name string, value []byte, ttl time.Duration) (*Lock, error) {
	return c.acquire(ctx, &pb.LockRequest{Name: name, Value: value, WaitMs: day.Milliseconds()}, ttl)
}

// Fence returns the lock's name and fencing token. A later holder has a greater token.
func (l *Lock) Fence() Fence { return Fence{Lock: l.lease.lock, Token: l.token} }

// Context returns a context that ends when the lock is lost or released. Run the protected work under it.
func (l *Lock) Context() context.Context { return l.lease.ctx }

// Err returns nil while the lock is held, [ErrClosed] after Unlock, and otherwise [ErrLockLost].
func (l *Lock) Err() error { return l.lease.Err() }

// Unlock releases the lock. It handles failures like [Lease.Revoke].
func (l *Lock) Unlock(ctx context.Context) error { return l.lease.Revoke(ctx) }

// acquire requests a lock. The lease and owner make the request idempotent. It has no operation id, because a long wait
// would stop the sequencer's window from advancing.
func (c *Client) acquire(ctx context.Context, request *pb.LockRequest, ttl time.Duration) (*Lock, error) {
	lease, err := c.grantLease(ctx, ttl, request.Name)
	if err != nil {
		return nil, err
	}
	request.Namespace, request.LeaseId = c.namespace, lease.id
	request.Owner = fmt.Sprintf("%.100s:%d", hostname(), os.Getpid())
	var reply *pb.LockResponse
	if request.WaitMs == 0 {
		reply, err = pb.NewLocksClient(c.calls()).Lock(ctx, request)
	} else {
		reply, err = c.awaitGrant(ctx, request, lease)
	}
	if err = cmp.Or(lease.Err(), err); err != nil {
		return nil, abandon(lease, translate(err, true))
	}
	c.observeRevision(reply.Header.GetRevision())
	lease.mu.Lock()
	defer lease.mu.Unlock()
	lease.grant = &pb.RenewLockRequest{Namespace: c.namespace, Name: request.Name, Owner: request.Owner, LeaseId: lease.id, Token: reply.Token}
	return &Lock{lease: lease, token: reply.Token}, nil
}

// abandon revokes the lease of a failed acquisition. Until that has succeeded, an interrupted request may hold the lock.
func abandon(lease *Lease, err *Error) error {
	ctx, cancel := context.WithTimeout(context.Background(), abandonTimeout)
	defer cancel()
	revoked := lease.Revoke(ctx) == nil
	history := attemptHistory{maybeApplied: !revoked && (err.Code.memberFault() || err.Code.ambiguous())}
	return history.result(err)
}

// lockWait waits for a lock. When it moves to another link, its earlier request stays open until the new one has taken
// over the queue entry, because cancelling it would remove the entry.
type lockWait struct {
	stream    *resumable
	request   *pb.LockRequest
	lease     *Lease
	reply     *pb.LockResponse
	abandoned int // Earlier requests that a slow member may still process.
}

func (c *Client) awaitGrant(ctx context.Context, request *pb.LockRequest, lease *Lease) (*pb.LockResponse, error) {
	w := &lockWait{stream: c.newResumable(kindWatch, fmt.Sprintf("wait for lock %.200q", request.Name)), request: request, lease: lease}
	defer w.stream.close()
	defer context.AfterFunc(ctx, func() { w.stream.cancel(contextError(ctx.Err())) })()
	defer context.AfterFunc(lease.ctx, w.stream.close)()
	w.stream.establish()
	err := w.stream.run(w.run)
	return w.reply, err
}

func (w *lockWait) run(ctx context.Context) (err error) {
	// A member sends nothing before the grant, so another call shows that the connection works.
	a, err := open(ctx, w.stream, func(ctx context.Context, a *attempt) (*attempt, error) {
		return a, a.link.checkWaits(ctx, a.token)
	})
	if err != nil {
		return err
	}
	w.reply, err = w.send(ctx, a)
	if err == nil {
		return nil
	}
	switch code := translate(err, true).Code; {
	case code == ErrWaitTimeout:
		return errRestart
	case code == ErrLockLost && w.abandoned > 0: // Such a request takes the queue entry from a newer one.
		w.abandoned--
		return errRestart
	case code == ErrLeaseNotFound:
		w.lease.lose(translate(err, true))
	case code.ambiguous():
		w.abandoned++
	}
	return err
}

// send returns when ctx ends, but the request lasts until the whole wait does.
func (w *lockWait) send(ctx context.Context, a *attempt) (*pb.LockResponse, error) {
	links := w.stream.client.links
	var reply *pb.LockResponse
	result := make(chan error, 1)
	links.share(a.link)
	go func() {
		defer links.release(a.link)
		var err error
		reply, err = pb.NewLocksClient(a.link.waits).Lock(a.credential.in(w.stream.ctx), w.request)
		result <- err
	}()
	select {
	case err := <-result:
		return reply, err
	case <-ctx.Done():
		return nil, contextError(ctx.Err())
	}
}

func hostname() string {
	if name, err := os.Hostname(); err == nil && hostPattern.MatchString(name) {
		return name
	}
	return "unknown"
}
