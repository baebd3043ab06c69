package store_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func loseResponses(_ context.Context, _ string, isResponse bool) error {
	if isResponse {
		return errCut
	}
	return nil
}

func TestWriteWithLostResponseIsAppliedOnce(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		first.inject(loseResponses)
		revision := must(f.clientVia(testTimeout, first, second).Put(f.ctx, "a", nil))
		f.equal([]any{first.count("Put"), second.count("Put"), f.get("a").Version}, "[1 1 1]")
		f.equal(f.get("a").ModRevision, revision)
	})
}

func TestRefusalAfterLostResponseIsUnknown(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		first.inject(loseResponses)
		second.inject(func(context.Context, string, bool) error { return refusal("UNAUTHENTICATED") })
		client := f.clientVia(testTimeout, first, second)
		f.is(errOf(client.Put(f.ctx, "a", nil)), store.ErrOutcomeUnknown, store.ErrUnauthenticated)
		f.is(errOf(client.Put(f.ctx, "a", nil)), store.ErrNotApplied, store.ErrUnauthenticated)
	})
}

func TestStubIsNotRetriedAfterLostResponse(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		first.inject(loseResponses)
		stub := pb.NewKVClient(f.clientVia(testTimeout, first, second).Conn())
		f.is(errOf(stub.Put(f.ctx, &pb.PutRequest{Namespace: f.namespace, Put: &pb.Put{Key: []byte("a")}})), store.ErrOutcomeUnknown)
		f.equal(second.count("Put"), 0)
	})
}

func TestWriteDuringOutageIsNotApplied(t *testing.T) {
	parallel(t, func(f *fixture) {
		client := f.client(store.WithEndpoints(f.refusingAddress(), f.refusingAddress()), store.WithTimeout(300*time.Millisecond))
		f.is(errOf(client.Put(f.ctx, "a", nil)), store.ErrNotApplied, context.DeadlineExceeded)
	})
}

func TestCancelledWriteIsUnknownOnlyIfSent(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.inject(hang)
		client := f.clientVia(testTimeout, p)
		ctx, cancel := context.WithCancel(f.ctx)
		result := async(func() error { return errOf(client.Put(ctx, "a", nil)) })
		f.eventually(func() bool { return p.count("Put") == 1 })
		cancel()
		f.is(await(f, result), context.Canceled, store.ErrOutcomeUnknown)
		f.is(errOf(client.Put(ctx, "a", nil)), context.Canceled, store.ErrNotApplied)
	})
}

func TestShortDeadlineDoesNotCountAgainstMember(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		client := f.clientVia(testTimeout, first, second)
		must(client.Put(f.ctx, "a", nil))
		first.inject(hang)
		ctx, cancel := context.WithTimeout(f.ctx, 200*time.Millisecond)
		defer cancel()
		f.is(errOf(client.Put(ctx, "a", nil)), context.DeadlineExceeded)
		first.inject(nil)
		must(client.Put(f.ctx, "a", nil))
		f.equal(second.count("Put"), 0)
	})
}

func TestHeartbeatMovesStreamsFromHungMember(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		client := f.clientVia(time.Hour, first, second)
		watch := must(client.Watch(f.ctx, "a", store.WatchOptions{}))
		_, versions := f.subscribe(client, store.ConfigOptions{})
		held := must(f.admin.Lock(f.ctx, "l", time.Hour))
		granted := async(func() error { return errOf(client.Lock(f.ctx, "l", time.Hour)) })
		f.awaitWaiters(1)
		must(client.Register(f.ctx, instance("a", 80, 1), 2*time.Second))
		first.inject(hang)
		revision := f.put("a", "1")
		f.publish("one")
		f.ok(held.Unlock(f.ctx))
		f.equal(must(watch.Next(f.ctx)).Revision, revision)
		f.equal(await(f, versions).Content(), "one")
		f.ok(await(f, granted))
	})
}

func TestMemberWithoutSubscriptions(t *testing.T) {
	parallel(t, func(f *fixture) {
		client := f.client(store.WithEndpoints(f.serve(grpc.NewServer()).String()), store.WithCA(""))
		err := errOf(client.SubscribeService(f.ctx, "s"))
		f.is(err, store.Code("UNIMPLEMENTED"))
		f.equal(strings.Contains(err.Error(), "0.3.0 or newer"), true)
	})
}

func TestShortDeadlinesLeaveHungMember(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, second := f.proxy(), f.proxy()
		client := f.clientVia(3*time.Second, first, second)
		first.inject(hang)
		f.eventually(func() bool {
			ctx, cancel := context.WithTimeout(f.ctx, 300*time.Millisecond)
			defer cancel()
			return errOf(client.Put(ctx, "a", nil)) == nil
		})
	})
}
