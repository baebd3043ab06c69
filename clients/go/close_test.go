package store_test

import (
	"context"
	"testing"
	"time"

	"go.uber.org/goleak"

	"store.dev/store"
)

// awaitNoGoroutines polls, because gRPC's own goroutines exit shortly after their connection has closed.
func (f *fixture) awaitNoGoroutines(before goleak.Option) {
	for err := goleak.Find(before); err != nil; err = goleak.Find(before) {
		if f.ctx.Err() != nil {
			f.Fatal(err)
		}
	}
}

func TestCloseReleasesEverything(t *testing.T) {
	alone(t, func(f *fixture) {
		f.publish("one")
		before := goleak.IgnoreCurrent()
		client := f.client()
		watch := must(client.Watch(f.ctx, "a", store.WatchOptions{Snapshot: true}))
		lock := must(client.Lock(f.ctx, "l", time.Hour))
		blocked := async(func() error { return errOf(client.Lock(context.Background(), "l", time.Hour)) })
		must(client.Observe(f.ctx, "l"))
		must(client.Register(f.ctx, instance("a", 80, 1), time.Hour))
		must(client.SubscribeService(f.ctx, "s"))
		f.subscribe(client, store.ConfigOptions{CacheDir: f.TempDir()})
		f.publish("blocks the callback")
		f.awaitWaiters(1)

		f.ok(client.Close())
		for _, err := range []error{
			await(f, blocked), lock.Err(), errOf(watch.Next(f.ctx)), errOf(client.Put(f.ctx, "a", nil)), errOf(client.SubscribeService(f.ctx, "s")),
		} {
			f.is(err, store.ErrClosed)
		}
		f.awaitNoGoroutines(before)
		f.eventually(func() bool { return f.describeLock().HolderCount == 0 && len(f.registered()) == 0 })
	})
}

func TestCloseDuringOutage(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		client := f.clientVia(time.Hour, p)
		must(client.Lock(f.ctx, "l", time.Hour))
		p.inject(hang)
		put := async(func() error { return errOf(client.Put(f.ctx, "a", nil)) })
		f.eventually(func() bool { return p.count("Put") == 1 })
		f.ok(await(f, async(client.Close)))
		f.is(await(f, put), store.ErrClosed, store.ErrOutcomeUnknown)
	})
}

func TestCloseFromCallback(t *testing.T) {
	parallel(t, func(f *fixture) {
		client, closed := f.client(), make(chan error, 1)
		must(client.SubscribeConfig(f.ctx, "g", "n", store.ConfigOptions{}, func(context.Context, store.Config) error {
			closed <- client.Close()
			return nil
		}))
		f.publish("one")
		f.ok(await(f, closed))
	})
}
