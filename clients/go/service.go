package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

// Service is a live list of the instances of a service that may get traffic, with the service's traffic policy. It keeps
// the last state during an outage. The maps and tags of its instances are shared, so do not modify them.
type Service struct {
	stream  *resumable
	name    string
	from    locality
	view    atomic.Pointer[serviceView]
	changed chan struct{}
	unsaved chan []cachedPart // The state that has yet to be cached; nil if there is no cache.

	mu     sync.Mutex
	policy *pb.TrafficPolicy        // Empty if there is none; nil until a member has sent it.
	states map[string]*serviceState // The service and the policy's targets. Never a partial snapshot.
}

// SubscribeService subscribes to a service, which need not exist yet. It returns when the list and the traffic policy have
// arrived, or with those from [WithServiceCache] if the cluster does not respond.
func (c *Client) SubscribeService(ctx context.Context, name string) (*Service, error) {
	return c.subscribeService(ctx, name, c.caller.locality)
}

func (c *Client) subscribeService(ctx context.Context, name string, from locality) (*Service, error) {
	if size := proto.Size(c.caller.identity); size > maxCallerBytes {
		return nil, errorf(ErrTooLarge, "WithCaller: %d bytes (expected: at most %d)", size, maxCallerBytes)
	}
	s := &Service{
		stream: c.newResumable(kindSubscription, fmt.Sprintf("subscription to service %.200q", name)),
		name:   name, from: from, changed: make(chan struct{}, 1), states: map[string]*serviceState{},
	}
	if c.serviceCache != "" {
		s.unsaved = make(chan []cachedPart, 1)
		c.spawn(s.save)
		s.stream.afterCacheDelay(ctx, s.startFromCache)
	}
	if err := s.stream.start(ctx, s.run); err != nil {
		return nil, err
	}
	return s, nil
}

// Instances returns the current list, sorted by node and id. The traffic policy and zones do not affect it.
func (s *Service) Instances() []Instance { return slices.Clone(s.view.Load().usable) }

// Next returns the current list. After the first call, it waits for a change of the service, which may leave the list
// as it was. It fails if the subscription has ended.
func (s *Service) Next(ctx context.Context) ([]Instance, error) {
	if _, err := receive(ctx, s.stream, s.changed); err != nil {
		return nil, err
	}
	return s.Instances(), nil
}

// Pick chooses a target of the traffic policy, and then one of its nearest instances, each in proportion to the weights.
// The Port of the result is the one that the target names, if it names one. Pick fails with [ErrNoInstances] if the target
// has no instance. It never blocks. Prefer [Service.Call], which also survives a dead instance.
func (s *Service) Pick() (Instance, error) {
	_, first, err := s.pick()
	return first.item, err
}

func (s *Service) pick() (pickTarget, candidate[Instance], error) {
	target, _ := s.view.Load().targets.pick()
	first, ok := target.choose(nil)
	if !ok {
		return target, first, errorf(ErrNoInstances, "service %s has no instance that is healthy and not draining", target.name())
	}
	return target, first, nil
}

// Call calls a function with a picked instance, and returns its error. If that error wraps a failed dial, Call tries another
// instance until the context ends, and avoids the first for a while. Make one request in the function.
func (s *Service) Call(ctx context.Context, request func(Instance) error) error {
	target, current, err := s.pick()
	var refused []*backend
	for ok := err == nil; ok && len(refused) < maxRefusals; current, ok = target.choose(refused) {
		if err = request(current.item); err == nil {
			current.reachable()
		}
		if !isUnsent(ctx, current.item, err) || ctx.Err() != nil {
			break
		}
		current.unreachable()
		refused = append(refused, current.backend)
	}
	return err
}

// Context returns a context that ends when the list is no longer updated. context.Cause returns the reason.
func (s *Service) Context() context.Context { return s.stream.ctx }

// Stale reports whether the subscription is not known to be current: the client has no connection, has started from
// the cache, or has lost its permission.
func (s *Service) Stale() bool { return s.stream.stale() }

// Err returns nil while the subscription runs, [ErrClosed] after Close, and otherwise the error that has ended it.
func (s *Service) Err() error { return s.stream.err() }

// Close ends the subscription.
func (s *Service) Close() { s.stream.close() }

// publish replaces the view. The caller holds mu.
func (s *Service) publish(policy *pb.TrafficPolicy, states map[string]*serviceState) {
	s.view.Store(newServiceView(s.name, policy, states, s.from, s.view.Load()))
	select {
	case s.changed <- struct{}{}:
	default:
	}
	s.stream.establish()
}

func (s *Service) cacheFile(kind, name string) cacheFile {
	return newCacheFile(s.stream.client.serviceCache, kind, s.stream.client.namespace, name)
}

func (s *Service) startFromCache() {
	own, policy := &pb.WatchServicesResponse{}, &pb.TrafficPolicy{}
	if s.view.Load() != nil || !s.stream.readCache(s.cacheFile("service", s.name), own) {
		return
	}
	hasPolicy := s.cacheFile("policy", s.name).read(policy) == nil // Older versions did not save it.
	states := map[string]*serviceState{s.name: newServiceState()}
	states[s.name].apply(own)
	for _, target := range routeTargets(s.name, policy) {
		if saved := (&pb.WatchServicesResponse{}); states[target.Service] == nil && s.cacheFile("service", target.Service).read(saved) == nil {
			states[target.Service] = newServiceState()
			states[target.Service].apply(saved)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// If a member has sent the instances, it is about to send the policy.
	if s.view.Load() == nil && (hasPolicy || s.states[s.name] == nil) {
		s.publish(policy, states)
	}
}

var noPolicy = &pb.TrafficPolicy{}

type cachedPart struct {
	file  cacheFile
	state proto.Message
}

// saveLater queues the files in an order in which a crash leaves neither instances without their policy, nor a policy
// without its targets. The caller holds mu.
func (s *Service) saveLater() {
	if s.unsaved == nil {
		return
	}
	var parts []cachedPart
	for name, state := range s.states {
		if name != s.name {
			parts = append(parts, cachedPart{s.cacheFile("service", name), state.toProto()})
		}
	}
	replace(s.unsaved, append(parts,
		cachedPart{s.cacheFile("policy", s.name), cmp.Or(s.policy, noPolicy)}, cachedPart{s.cacheFile("service", s.name), s.states[s.name].toProto()}))
}

// save writes the cache in a goroutine of its own, so that a slow disk delays no update.
func (s *Service) save() {
	var saved []cachedPart
	for s.stream.err() == nil || len(s.unsaved) > 0 {
		select {
		case parts := <-s.unsaved:
			for _, part := range parts {
				if !slices.Contains(saved, part) {
					s.stream.writeCache(part.file, part.state)
				}
			}
			saved = parts
		case <-s.stream.ctx.Done():
		}
	}
}
