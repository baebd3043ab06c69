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

func (c *Client) awaitGrant(ctx context.Context, request *pb.LockRequest, lease *Lease) (reply *pb.LockResponse, err error) {
	wait := c.newResumable(fmt.Sprintf("wait for lock %.200q", request.Name))
	defer wait.close()
	defer context.AfterFunc(ctx, func() { wait.cancel(contextError(ctx.Err())) })()
	defer context.AfterFunc(lease.ctx, wait.close)()
	wait.establish()
	abandoned := 0 // Earlier requests that a slow member may still process.
	err = wait.run(func(ctx context.Context, m *member, responded func()) (err error) {
		responded() // A member sends nothing before the grant.
		if reply, err = pb.NewLocksClient(m.waits).Lock(ctx, request); err == nil {
			return nil
		}
		switch code := translate(err, true).Code; {
		case code == ErrWaitTimeout:
			return errRestart
		case code == ErrLockLost && abandoned > 0: // Such a request takes the queue entry from a newer one.
			abandoned--
			return errRestart
		case code == ErrLeaseNotFound:
			lease.lose(translate(err, true))
		case code.ambiguous():
			abandoned++
		}
		return err
	})
	return reply, err
}

func hostname() string {
	if name, err := os.Hostname(); err == nil && hostPattern.MatchString(name) {
		return name
	}
	return "unknown"
}
