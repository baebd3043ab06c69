package store_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"store.dev/store"
)

// relay is a TCP balancer in front of a proxy. A frozen connection drops all bytes, like one to a stopped process.
type relay struct {
	net.Listener
	accepted   atomic.Int32
	freezeNext atomic.Int32 // The number of new connections that start frozen.

	mu     sync.Mutex
	frozen []*atomic.Bool
}

func (f *fixture) relay(address string, to *proxy) *relay {
	r := &relay{Listener: must(net.Listen("tcp", address))}
	f.Cleanup(func() { r.Close() })
	go func() {
		for client, err := r.Accept(); err == nil; client, err = r.Accept() {
			server, err := net.Dial("tcp", to.address)
			if err != nil {
				client.Close()
				continue
			}
			frozen := &atomic.Bool{}
			frozen.Store(r.freezeNext.Add(-1) >= 0)
			r.accepted.Add(1)
			r.mu.Lock()
			r.frozen = append(r.frozen, frozen)
			r.mu.Unlock()
			go pump(client, server, frozen)
			go pump(server, client, frozen)
		}
	}()
	return r
}

func pump(from, to net.Conn, frozen *atomic.Bool) {
	defer to.Close()
	buffer := make([]byte, 32<<10)
	for n, err := from.Read(buffer); err == nil; n, err = from.Read(buffer) {
		if !frozen.Load() {
			to.Write(buffer[:n])
		}
	}
}

// freeze affects the open connections, and the given number of later ones.
func (r *relay) freeze(later int32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.freezeNext.Store(later)
	for _, frozen := range r.frozen {
		frozen.Store(true)
	}
}

func (f *fixture) clientAt(address string, timeout time.Duration, options ...store.Option) *store.Client {
	return f.client(append(options, store.WithEndpoints(address), store.WithCA(""), store.WithInsecurePlaintext(), store.WithTimeout(timeout))...)
}

// application has one resource of each kind.
type application struct {
	*fixture
	lock         *store.Lock
	registration *store.Registration
	watch        *store.Watch
	observer     *store.Observer
	service      *store.Service
	config       *store.ConfigSubscription
	versions     <-chan store.Config
}

func (f *fixture) application(client *store.Client, ttl time.Duration) *application {
	a := &application{fixture: f}
	a.watch = must(client.Watch(f.ctx, "a", store.WatchOptions{}))
	a.observer = must(client.Observe(f.ctx, "own"))
	a.service = must(client.SubscribeService(f.ctx, "s"))
	a.config, a.versions = f.subscribe(client, store.ConfigOptions{})
	a.lock = must(client.Lock(f.ctx, "own", ttl))
	a.registration = must(client.Register(f.ctx, instance("a", 80, 1), ttl))
	return a
}

func (a *application) countStale() (count int) {
	for _, resource := range []interface{ Stale() bool }{a.registration, a.watch, a.observer, a.service, a.config} {
		if resource.Stale() {
			count++
		}
	}
	return count
}

// expectWorking makes a change, which all resources must follow.
func (a *application) expectWorking(value string) {
	a.Helper()
	revision := a.put("a", value)
	a.publish(value)
	a.equal(must(a.watch.Next(a.ctx)).Revision, revision)
	a.equal(await(a.fixture, a.versions).Content(), value)
	a.eventually(func() bool { return a.countStale() == 0 })
	a.ok(errors.Join(a.lock.Err(), a.registration.Err(), a.watch.Err(), a.observer.Err(), a.service.Err(), a.config.Err()))
}

func TestHungMemberBehindOneAddressCostsNothing(t *testing.T) {
	parallel(t, func(f *fixture) {
		const ttl = 18 * time.Second
		p := f.proxy()
		balancer := f.relay("127.0.0.1:0", p)
		a := f.application(f.clientAt(balancer.Addr().String(), testTimeout), ttl)
		expired := time.After(ttl)
		balancer.freeze(2)
		a.expectWorking("1")
		await(f, expired)
		a.expectWorking("2")
	})
}

func TestCallAndStreamStartLeaveHungMemberBehindOneAddress(t *testing.T) {
	parallel(t, func(f *fixture) {
		balancer := f.relay("127.0.0.1:0", f.proxy())
		client := f.clientAt(balancer.Addr().String(), 12*time.Second)
		must(client.Put(f.ctx, "a", nil))
		balancer.freeze(0)
		revision := must(client.Put(f.ctx, "a", nil))
		f.equal([]int64{f.get("a").Version, f.get("a").ModRevision}, []int64{2, revision})
		balancer.freezeNext.Store(1) // Only the connection for waits hangs.
		must(client.Watch(f.ctx, "a", store.WatchOptions{}))
		balancer.freeze(0)
		must(client.SubscribeService(f.ctx, "s"))
	})
}

func TestSlowClusterGetsTheWholeTimeout(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.inject(func(ctx context.Context, _ string, isResponse bool) error {
			if isResponse {
				select {
				case <-time.After(13 * time.Second): // More than two attempts' time.
				case <-ctx.Done():
				}
			}
			return nil
		})
		client := f.clientVia(18*time.Second, p)
		subscribed := async(func() error { return errOf(client.SubscribeConfig(f.ctx, "g", "n", store.ConfigOptions{}, acceptAll)) })
		must(client.Put(f.ctx, "a", nil))
		f.ok(await(f, subscribed))
		f.equal(f.get("a").Version, 1)
	})
}

func TestErrorsOpenFewConnections(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.inject(refuse("Get", "OVERLOADED"))
		balancer := f.relay("127.0.0.1:0", p)
		client := f.clientAt(balancer.Addr().String(), 3*time.Second)
		var calls []<-chan error
		for range 20 {
			calls = append(calls, async(func() error { _, _, err := client.Get(f.ctx, "a"); return err }))
		}
		for _, call := range calls {
			f.is(await(f, call), store.ErrNotApplied)
		}
		if count := balancer.accepted.Load(); count < 2 || count > 7 {
			f.Fatalf("%d connections for %d attempts", count, p.count("Get"))
		}
	})
}

func TestNameIsLookedUpForEachConnection(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		first := f.relay("127.0.0.2:0", p)
		port := first.Addr().(*net.TCPAddr).Port
		second, third := f.relay(fmt.Sprint("127.0.0.3:", port), p), f.relay(fmt.Sprint("127.0.0.4:", port), p)
		var addresses atomic.Value
		lookup := store.WithLookup(func(context.Context, string) ([]string, error) {
			if found := addresses.Swap([]string(nil)).([]string); found != nil {
				return found, nil
			}
			return nil, errors.New("no such host")
		})
		client := f.clientAt(fmt.Sprint("store.test:", port), 12*time.Second, lookup)
		addresses.Store([]string{"127.0.0.2"})
		must(client.Put(f.ctx, "a", nil))

		first.freeze(100)
		addresses.Store([]string{"127.0.0.2", "127.0.0.3"})
		must(client.Put(f.ctx, "a", nil))
		f.equal([]int32{first.accepted.Load(), second.accepted.Load()}, "[1 1]")

		second.freeze(100)
		put := async(func() error { return errOf(client.Put(f.ctx, "a", nil)) })
		await(f, time.After(5*time.Second)) // The name does not resolve when the first attempt is late.
		addresses.Store([]string{"127.0.0.5", "127.0.0.4"})
		f.ok(await(f, put))
		f.equal(third.accepted.Load(), 1)
	})
}

func TestResourcesAreStaleDuringOutage(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		client := f.clientVia(testTimeout, p)
		a := f.application(client, time.Hour)
		a.registration = must(client.Register(f.ctx, instance("b", 81, 1), 3*time.Second))
		a.expectWorking("1")
		p.disconnect()
		f.eventually(func() bool { return a.countStale() == 5 })
		p.inject(nil)
		f.eventually(func() bool { return a.countStale() == 0 })
		a.expectWorking("2")
		client.Close()
		f.equal(a.countStale(), 5)
		f.is(a.watch.Err(), store.ErrClosed)
	})
}

func TestWhatWasGivenUpInOutageIsReleasedLater(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		client := f.clientVia(10*time.Second, p)
		lock := must(client.Lock(f.ctx, "l", time.Hour))
		registration := must(client.Register(f.ctx, instance("a", 80, 1), time.Hour))
		p.disconnect()
		lock.ExpireLocally()
		f.is(registration.Deregister(f.ctx), store.ErrOutcomeUnknown)
		p.inject(nil)
		f.eventually(func() bool { return f.describeLock().HolderCount == 0 && len(f.registered()) == 0 })
	})
}

func TestCloseLogsNothing(t *testing.T) {
	parallel(t, func(f *fixture) {
		log := must(os.Create(f.file("")))
		defer log.Close()
		client := f.client(store.WithLogger(slog.New(slog.NewTextHandler(log, nil))))
		var subscribed []<-chan error
		for i := range 500 {
			subscribed = append(subscribed, async(func() error { return errOf(client.SubscribeService(f.ctx, fmt.Sprint("s", i))) }))
		}
		for _, result := range subscribed {
			f.ok(await(f, result))
		}
		before := must(log.Stat()).Size()
		client.Close()
		f.equal(string(must(os.ReadFile(log.Name()))[before:]), "")
	})
}
