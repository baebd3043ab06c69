package store

import (
	"context"
	"errors"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"time"

	pb "store.dev/store/storev1"
)

const (
	defaultSlowStart = 10 * time.Second
	coldShare        = 0.1             // The share of its weight with which an instance starts.
	firstAvoidance   = 2 * time.Second // It doubles with each failed connection.
	maxDoublings     = 4
	maxDraws         = 16
	probeTimeout     = time.Second
	maxRefusals      = 10 // Each failed connection can take the caller's whole connection timeout.
)

// uptime is a monotonic clock that fits an atomic integer.
var uptime = func() func() time.Duration {
	start := time.Now()
	return func() time.Duration { return time.Since(start) }
}()

// backend is what a caller has learned about an instance. Goroutines race only over how long it is avoided.
type backend struct {
	revision int64        // Of its registration. Only the goroutine that builds a view uses it.
	started  atomic.Int64 // The uptime since which it may get calls. It is in the future while the instance is avoided.
	failures atomic.Int32
}

func newBackend() *backend {
	b := &backend{}
	b.started.Store(int64(uptime()))
	return b
}

func (b *backend) avoided(now time.Duration) bool { return b.started.Load() > int64(now) }

func (b *backend) unreachable() {
	if now := uptime(); !b.avoided(now) {
		b.started.Store(int64(now + firstAvoidance<<min(b.failures.Add(1)-1, maxDoublings)))
	}
}

func (b *backend) reachable() {
	if b.failures.Load() > 0 {
		b.failures.Store(0)
		b.started.Store(min(b.started.Load(), int64(uptime())))
	}
}

// warmth returns the share of its weight that the instance has during a slow start.
func (b *backend) warmth(now, slowStart time.Duration) float64 {
	return min(1, max(coldShare, float64(int64(now)-b.started.Load())/float64(slowStart)))
}

type backendKey struct{ service, node, id, address string }

func keyOf(i *pb.Instance) backendKey { return backendKey{i.Service, i.Node, i.Id, i.Address} }

// keepBackends keeps what is known of the instances that still get traffic. A process that restarts registers again.
func keepBackends(states map[string]*serviceState, before map[backendKey]*backend) map[backendKey]*backend {
	backends := make(map[backendKey]*backend, len(before))
	for _, service := range states {
		for _, state := range service.instances {
			if service.getsTraffic(state) {
				known := before[keyOf(state.Instance)]
				if known == nil || known.failures.Load() > 0 && known.revision != state.ModRevision {
					known = newBackend()
				}
				known.revision = state.ModRevision
				backends[keyOf(state.Instance)] = known
			}
		}
	}
	return backends
}

// candidate is an instance or a connection that may get a call.
type candidate[T any] struct {
	*backend
	item   T
	weight int
}

// candidates picks from one tier by weight, and starts its new members slowly.
type candidates[T any] struct {
	*weighted[candidate[T]]
	oldest    *backend
	slowStart time.Duration
}

func newCandidates[T any](all []candidate[T], slowStart time.Duration) candidates[T] {
	c := candidates[T]{weighted: newWeighted(all, func(one candidate[T]) int { return one.weight }), slowStart: slowStart}
	for _, one := range all {
		if c.oldest == nil || one.started.Load() < c.oldest.started.Load() {
			c.oldest = one.backend
		}
	}
	return c
}

// choose returns a candidate that is not excluded, if there is one.
func (c candidates[T]) choose(now time.Duration, excluded func(*backend) bool) (one candidate[T], ok bool) {
	for range min(maxDraws, maxDraws*len(c.items)) {
		one, _ = c.pick()
		if !excluded(one.backend) && rand.Float64()*c.oldest.warmth(now, c.slowStart) < one.warmth(now, c.slowStart) {
			return one, true
		}
	}
	rest := slices.DeleteFunc(slices.Clone(c.items), func(one candidate[T]) bool { return excluded(one.backend) })
	return newCandidates(rest, c.slowStart).pick()
}

// isUnsent reports whether a request has failed because its instance accepts no connection. If the instance accepts one now,
// the failed dial was another one, as after a redirect, and the request may have had its effect.
func isUnsent(ctx context.Context, to Instance, err error) bool {
	if failed, ok := errors.AsType[*net.OpError](err); !ok || failed.Op != "dial" {
		return false
	}
	conn, err := (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", to.HostPort())
	if err == nil {
		_ = conn.Close()
	}
	return err != nil
}
