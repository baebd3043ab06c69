package store_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/test/bufconn"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// gate is the port of a proxy. It closes new connections while it is down, and holds them while it is busy.
type gate struct {
	*bufconn.Listener
	*proxy
	down              atomic.Bool
	refused, accepted atomic.Int32

	lock   sync.Mutex
	open   []net.Conn
	served chan struct{} // Open while the member is busy.
}

type heldConn struct {
	net.Conn
	served <-chan struct{}
}

// Write holds the server's preface, without which the client does not use the connection.
func (c heldConn) Write(data []byte) (int, error) {
	<-c.served
	return c.Conn.Write(data)
}

func (g *gate) Accept() (net.Conn, error) {
	for {
		conn, err := g.Listener.Accept()
		if err != nil {
			return nil, err
		}
		g.lock.Lock()
		if !g.down.Load() {
			defer g.lock.Unlock()
			g.open = append(g.open, conn)
			g.accepted.Add(1)
			return heldConn{conn, g.served}, nil
		}
		g.lock.Unlock()
		conn.Close()
		g.refused.Add(1)
	}
}

func (g *gate) stop() {
	g.lock.Lock()
	defer g.lock.Unlock()
	g.down.Store(true)
	g.accepted.Store(0)
	g.served = make(chan struct{})
	for _, conn := range g.open {
		conn.Close()
	}
}

func (g *gate) resume() {
	g.lock.Lock()
	defer g.lock.Unlock()
	select {
	case <-g.served:
	default:
		close(g.served)
	}
}

// restarting is a cluster of three gates in front of a fakeNode. It uses no socket, so its tests run on a fake clock.
type restarting struct {
	*fixture
	node        *fakeNode
	gates       []*gate
	client      *store.Client
	restartedAt time.Time
}

func withRestarting(t *testing.T, test func(*restarting)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		alone(t, func(f *fixture) { test(f.restarting()) })
	})
}

func (f *fixture) restarting() *restarting {
	r := &restarting{fixture: f, node: &fakeNode{}}
	node := r.node.connect(f)
	var addresses []string
	for i := range 3 {
		g := &gate{Listener: bufconn.Listen(bufferBytes), proxy: newProxy(node), served: make(chan struct{})}
		g.address = fmt.Sprint("127.0.0.1:", i+1)
		g.resume()
		server := grpc.NewServer(tolerantPings, grpc.UnknownServiceHandler(g.forward))
		go server.Serve(g)
		f.Cleanup(server.Stop)
		r.gates, addresses = append(r.gates, g), append(addresses, g.address)
	}
	dialer := grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return r.gates[slices.Index(addresses, address)].DialContext(ctx)
	})
	r.client = f.client(store.WithEndpoints(addresses...), store.WithCA(""), store.WithDialOptions(dialer))
	f.Cleanup(func() {
		for _, g := range r.gates {
			g.inject(nil)
			g.resume()
		}
	})
	return r
}

// restart makes all members unreachable until the client has tried each twice. They then accept connections, but serve
// none until they are resumed. It returns the member that the client connects to.
func (r *restarting) restart() (first *gate) {
	for _, g := range r.gates {
		g.stop()
	}
	for _, g := range r.gates {
		r.eventually(func() bool { return g.refused.Load() >= 2 })
	}
	r.restartedAt = time.Now()
	for _, g := range r.gates {
		g.down.Store(false)
	}
	r.eventually(func() bool {
		for _, g := range r.gates {
			if g.accepted.Load() > 0 {
				first = g
			}
		}
		return first != nil
	})
	return first
}

func (r *restarting) resumeExcept(hung *gate) {
	for _, g := range r.gates {
		if g != hung {
			g.resume()
		}
	}
}

func (r *restarting) connections() (count int32) {
	for _, g := range r.gates {
		count += g.accepted.Load()
	}
	return count
}

func (r *restarting) callsExcept(excluded *gate, method string) (count int) {
	for _, g := range r.gates {
		if g != excluded {
			count += g.count(method)
		}
	}
	return count
}

func noLeader(context.Context, string, bool) error { return refusal("NO_LEADER") }

// forEachFault runs a test with each state of the first member that the client reaches after an outage.
func forEachFault(t *testing.T, test func(r *restarting, inject func(*gate))) {
	t.Parallel()
	for name, fault := range map[string]fault{"hangs": nil, "hangs when connected": hang, "has no leader": noLeader} {
		t.Run(name, func(t *testing.T) {
			withRestarting(t, func(r *restarting) {
				test(r, func(g *gate) {
					if g.inject(fault); fault != nil {
						g.resume()
					}
					r.resumeExcept(g)
				})
			})
		})
	}
}

func TestClientWaitsForBusyMemberAfterOutage(t *testing.T) {
	withRestarting(t, func(r *restarting) {
		must(r.client.Register(r.ctx, instance("a", 80, 1), 24*time.Second))
		first := r.restart()
		before := first.count("Heartbeat")
		time.Sleep(4 * time.Second) // The member is busy for longer than an attempt, and than gRPC's backoff.
		r.resumeExcept(nil)
		r.eventually(func() bool { return first.count("Heartbeat") > before })
		r.equal(r.connections(), 1)
	})
}

func TestSubscriptionWaitsForBusyMemberAfterOutage(t *testing.T) {
	withRestarting(t, func(r *restarting) {
		service := must(r.client.SubscribeService(r.ctx, "s"))
		first := r.restart()
		time.Sleep(6 * time.Second) // Longer than the timeout of a stream's first message.
		first.inject(noLeader)
		before := first.count("Subscribe")
		r.resumeExcept(nil)
		r.eventually(func() bool { return first.count("Subscribe") > before+1 })
		r.node.instance.Store(&pb.Instance{Service: "s", Node: "n", Id: "a"})
		first.inject(nil)
		r.awaitInstances(service, "a")
		r.equal(r.connections(), 1)
	})
}

func TestFaultyMemberAfterOutageCostsNoInstance(t *testing.T) {
	forEachFault(t, func(r *restarting, inject func(*gate)) {
		const ttl = 15 * time.Second
		must(r.client.Register(r.ctx, instance("a", 80, 1), ttl))
		first := r.restart()
		before := r.callsExcept(first, "Heartbeat")
		inject(first)
		r.eventually(func() bool { return r.callsExcept(first, "Heartbeat") > before })
		if elapsed := time.Since(r.restartedAt); elapsed >= ttl {
			r.Fatalf("the first heartbeat came after %v", elapsed)
		}
	})
}

func TestFaultyMemberAfterOutageCostsNoLeaseOrLock(t *testing.T) {
	forEachFault(t, func(r *restarting, inject func(*gate)) {
		const ttl = 24 * time.Second
		lease, lock := must(r.client.Lease(r.ctx, ttl)), must(r.client.Lock(r.ctx, "l", ttl))
		expired := time.After(ttl)
		inject(r.restart())
		await(r.fixture, expired)
		r.ok(lease.Err())
		r.ok(lock.Err())
	})
}
