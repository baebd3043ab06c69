package store

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
)

const (
	maxRequestBytes  = 1536 << 10
	maxResponseBytes = 32 << 20
	windowBytes      = 1 << 20 // A fixed flow control window bounds the memory of a watch that is not read.
)

// member holds the connections to one member of the cluster. Each connects on first use.
type member struct {
	address string
	next    *member

	// A member limits the streams of a connection. Watches, observers and lock waits take one each, so they have a
	// connection of their own, where they cannot starve calls, heartbeats and subscriptions.
	calls, waits *connection

	timingOutSince atomic.Pointer[time.Time] // The start of the first call that has timed out since the last success.

	mu            sync.Mutex
	responsive    context.Context // Ends, and is replaced, when a call finds the member unresponsive.
	endResponsive context.CancelFunc
	subscriptions *subscriptionStream
}

// recordTimeout returns for how long the calls to the member have been timing out.
func (m *member) recordTimeout(began time.Time) time.Duration {
	m.timingOutSince.CompareAndSwap(nil, &began)
	return time.Since(*cmp.Or(m.timingOutSince.Load(), &began))
}

// onUnresponsive runs f when a call next finds the member unresponsive.
func (m *member) onUnresponsive(f func()) (stop func() bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return context.AfterFunc(m.responsive, f)
}

// markUnresponsive makes the member's streams move to another member, if there is one.
func (m *member) markUnresponsive() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.next != m {
		m.endResponsive()
		m.responsive, m.endResponsive = context.WithCancel(context.Background())
	}
}

// memberList is a ring of members. New calls and streams use the current member until it fails.
type memberList struct {
	all     []*member
	current atomic.Pointer[member]
	outage  outage
}

func newMemberList(s *settings) (*memberList, error) {
	options := []grpc.DialOption{
		grpc.WithTransportCredentials(s.transport),
		grpc.WithPerRPCCredentials(s.token),
		grpc.WithDisableRetry(), // Only this package knows which retries are safe.
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxResponseBytes), grpc.MaxCallSendMsgSize(maxRequestBytes)),
		grpc.WithInitialWindowSize(windowBytes),
		grpc.WithInitialConnWindowSize(4 * windowBytes),
		grpc.WithIdleTimeout(2 * time.Minute),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 10 * time.Second, PermitWithoutStream: true}),
	}
	list := &memberList{}
	for _, address := range s.endpoints {
		// With passthrough, every new connection looks the name up. gRPC's DNS resolver does so only every 30 s.
		target := (&url.URL{Scheme: "passthrough", Path: "/" + address}).String()
		m := &member{address: address}
		m.responsive, m.endResponsive = context.WithCancel(context.Background())
		list.all = append(list.all, m)
		dial := func() (*grpc.ClientConn, error) { return grpc.NewClient(target, options...) }
		reached := func(ok bool) { list.outage.record(m, ok) }
		m.calls, m.waits = newConnection(dial, reached), newConnection(dial, reached)
		if err := m.calls.prepare(); err != nil {
			list.close()
			return nil, errorf(ErrInvalidArgument, "endpoint %s: %v", address, err)
		}
	}
	for i, m := range list.all {
		m.next = list.all[(i+1)%len(list.all)]
	}
	list.current.Store(list.all[rand.N(len(list.all))]) // The clients of a fleet then spread over the members.
	return list, nil
}

// leave moves on from a member that has failed. Calls that fail together move only once.
func (l *memberList) leave(m *member) {
	l.outage.endWait(m)
	l.current.CompareAndSwap(m, m.next)
}

// pick returns the member for an attempt. It avoids the member, if any, on which the previous attempt failed, unless
// the client waits for that member after an outage.
func (l *memberList) pick(failed *member) *member {
	m := l.current.Load()
	if l.outage.startWait(m, len(l.all)); m == failed && l.outage.remaining(m, longestOutageWait) == 0 {
		return m.next
	}
	return m
}

func (l *memberList) close() {
	var closing sync.WaitGroup // In parallel, because closing a connection to an unresponsive member can take seconds.
	for _, m := range l.all {
		for _, conn := range append(m.calls.shutDown(), m.waits.shutDown()...) {
			closing.Add(1)
			go func() {
				defer closing.Done()
				conn.Close()
			}()
		}
	}
	closing.Wait()
}
