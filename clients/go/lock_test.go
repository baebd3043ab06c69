package store_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func (f *fixture) describeLock() *pb.DescribeLockResponse {
	return must(pb.NewLocksClient(f.admin.Conn()).DescribeLock(f.ctx, &pb.DescribeLockRequest{Namespace: f.namespace, Name: "l"}))
}

func (f *fixture) awaitWaiters(count int32) {
	f.Helper()
	f.eventually(func() bool { return f.describeLock().WaiterCount == count })
}

// withShortTTL repeats a scenario with a doubled TTL until it succeeds. An overloaded machine rightly loses short leases.
func (f *fixture) withShortTTL(scenario func(ttl time.Duration) bool) {
	f.Helper()
	ttl := 500 * time.Millisecond
	f.eventually(func() bool {
		ttl *= 2
		return scenario(ttl)
	})
}

func TestLeaseOutlivesTTLUntilRevoked(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.withShortTTL(func(ttl time.Duration) bool {
			p := f.proxy()
			lease, err := f.clientVia(testTimeout, p).Lease(f.ctx, ttl)
			if err != nil {
				return false
			}
			f.eventually(func() bool { return p.count("KeepAlive") > 4 || lease.Err() != nil })
			if errOf(f.admin.Put(f.ctx, "a", nil, store.WithLease(lease.ID()))) != nil || lease.Revoke(f.ctx) != nil {
				return false
			}
			f.is(lease.Err(), store.ErrClosed)
			f.eventually(func() bool { return f.get("a").Version == 0 })
			return true
		})
	})
}

func TestDisconnectedHolderLosesLockBeforeSuccessorGetsIt(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.withShortTTL(func(ttl time.Duration) bool {
			p := f.proxy()
			lock, err := f.clientVia(testTimeout, p).Lock(f.ctx, "l", ttl)
			if err != nil {
				return false
			}
			p.inject(hang)
			must(f.admin.Lock(f.ctx, "l", testTimeout))
			f.is(lock.Err(), store.ErrLockLost)
			f.is(lock.Unlock(f.ctx), store.ErrLockLost)
			return true
		})
	})
}

func TestLeaseContextEndsWithoutRenewals(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.withShortTTL(func(ttl time.Duration) bool {
			p := f.proxy()
			lease, err := f.clientVia(testTimeout, p).Lease(f.ctx, ttl)
			if err == nil {
				p.inject(hang)
				await(f, lease.Context().Done())
				f.is(lease.Err(), store.ErrLeaseNotFound)
			}
			return err == nil
		})
	})
}

func TestLockReleasedByOperatorIsLost(t *testing.T) {
	parallel(t, func(f *fixture) {
		f.withShortTTL(func(ttl time.Duration) bool {
			lock, err := f.admin.Lock(f.ctx, "l", ttl)
			if err != nil {
				return false
			}
			for _, holder := range f.describeLock().Holders {
				pb.NewLocksClient(f.admin.Conn()).Unlock(f.ctx, &pb.UnlockRequest{Namespace: f.namespace, Name: "l", Owner: holder.Owner, LeaseId: holder.LeaseId})
			}
			await(f, lock.Context().Done())
			f.is(lock.Err(), store.ErrLockLost)
			return errors.Is(lock.Err(), store.ErrLockNotHeld)
		})
	})
}

func TestAcquisitionsOfOneClientExcludeEachOther(t *testing.T) {
	parallel(t, func(f *fixture) {
		first := must(f.admin.TryLock(f.ctx, "l", testTimeout))
		f.is(errOf(f.admin.TryLock(f.ctx, "l", testTimeout)), store.ErrWaitTimeout)
		second := async(func() error { return errOf(f.admin.Lock(f.ctx, "l", testTimeout)) })
		f.awaitWaiters(1)
		must(f.admin.Put(f.ctx, "a", nil, first.Fence()))
		f.ok(first.Unlock(f.ctx))
		f.ok(await(f, second))
		f.is(errOf(f.admin.Put(f.ctx, "a", nil, first.Fence())), store.ErrLockNotHeld, store.ErrNotApplied)
		f.is(errOf(f.admin.Delete(f.ctx, "a", first.Fence())), store.ErrLockNotHeld)
		f.is(errOf(f.admin.Txn(f.ctx, store.Txn{Then: []store.Op{store.OpDelete("a")}, Fences: []store.Fence{first.Fence()}})), store.ErrLockNotHeld)
	})
}

// hangResponses lets the node apply a method, and withholds its responses.
func hangResponses(of string) fault {
	return func(ctx context.Context, method string, isResponse bool) error {
		if method == of && isResponse {
			return hang(ctx, method, true)
		}
		return nil
	}
}

func TestCancelledAcquisitionLeavesNoEntry(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.inject(hangResponses("Lock"))
		client := f.clientVia(testTimeout, p)
		ctx, cancel := context.WithCancel(f.ctx)
		acquire := func() error { return errOf(client.Lock(ctx, "l", time.Hour)) }
		first, second := async(acquire), async(acquire) // One holds the lock without knowing it, and one waits.
		f.awaitWaiters(1)
		cancel()
		f.is(await(f, first), context.Canceled)
		f.is(await(f, second), context.Canceled)
		f.eventually(func() bool { return f.describeLock().HolderCount == 0 })
	})
}

func TestObserverFollowsElection(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		observer := must(f.clientVia(testTimeout, p).Observe(f.ctx, "l"))
		f.equal(must(observer.Next(f.ctx)), nil)
		p.disconnect()
		lock := must(f.admin.Campaign(f.ctx, "l", []byte("me"), testTimeout))
		p.inject(nil)
		leader := must(observer.Next(f.ctx))
		f.equal([]any{string(leader.Value), leader.Token}, []any{"me", lock.Fence().Token})
		f.ok(lock.Unlock(f.ctx))
		f.equal(must(observer.Next(f.ctx)), nil)
	})
}

func TestUnlockWithTheLocksOwnContext(t *testing.T) {
	parallel(t, func(f *fixture) {
		lock := must(f.admin.Lock(f.ctx, "l", time.Hour))
		f.ok(lock.Unlock(lock.Context()))
	})
}

func TestUnlockFreesLockThatOnlyTheClientHasLost(t *testing.T) {
	parallel(t, func(f *fixture) {
		lock := must(f.admin.Lock(f.ctx, "l", time.Hour))
		lock.ExpireLocally()
		f.is(lock.Unlock(f.ctx), store.ErrLockLost)
		must(f.admin.Lock(f.ctx, "l", time.Hour))
	})
}

func TestLeadCampaignsAgainUntilItsContextEnds(t *testing.T) {
	parallel(t, func(f *fixture) {
		ctx, cancel := context.WithCancel(f.ctx)
		terms, failed := make(chan *store.Lock, 1), false
		ended := async(func() error {
			return f.admin.Lead(ctx, "l", []byte("me"), time.Hour, func(ctx context.Context, lock *store.Lock) error {
				if !failed {
					failed = true
					return errors.New("the first term fails")
				}
				terms <- lock
				<-ctx.Done()
				return ctx.Err()
			})
		})
		second := await(f, terms)
		second.ExpireLocally()
		f.equal(await(f, terms).Fence().Token > second.Fence().Token, true)
		cancel()
		f.is(await(f, ended), context.Canceled)
		f.equal(f.describeLock().HolderCount, 0)
	})
}
