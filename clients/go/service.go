package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	pb "store.dev/store/storev1"
)

// Service is a live list of the instances of a service that may get traffic. It keeps the last list during an outage.
// The maps and tags of its instances are shared, so do not modify them.
type Service struct {
	stream  *resumable
	name    string
	usable  atomic.Pointer[weighted[Instance]]
	changed chan struct{}
	unsaved chan *pb.WatchServicesResponse // The state that has yet to be cached; nil if there is no cache.
	state   *serviceState                  // Never a partial snapshot. Only the stream's goroutine uses it.
}

// SubscribeService subscribes to a service, which need not exist yet. It returns when the list has arrived, or with the
// list from [WithServiceCache] if the cluster does not respond.
func (c *Client) SubscribeService(ctx context.Context, name string) (*Service, error) {
	s := &Service{
		stream: c.newResumable(kindSubscription, fmt.Sprintf("subscription to service %.200q", name)),
		name:   name, changed: make(chan struct{}, 1), state: newServiceState(),
	}
	if c.serviceCache != "" {
		cache := newCacheFile(c.serviceCache, "service", c.namespace, name)
		s.unsaved = make(chan *pb.WatchServicesResponse, 1)
		c.spawn(func() { s.save(cache) })
		s.stream.afterCacheDelay(ctx, func() { s.startFromCache(cache) })
	}
	if err := s.stream.start(ctx, s.run); err != nil {
		return nil, err
	}
	return s, nil
}

// Instances returns the current list, sorted by node and id.
func (s *Service) Instances() []Instance { return slices.Clone(s.usable.Load().items) }

// Next returns the current list. After the first call, it waits for a change of the service, which may leave the list
// as it was. It fails if the subscription has ended.
func (s *Service) Next(ctx context.Context) ([]Instance, error) {
	if _, err := receive(ctx, s.stream, s.changed); err != nil {
		return nil, err
	}
	return s.Instances(), nil
}

// Pick chooses from the current list in proportion to the weights, or fails with [ErrNoInstances]. It never blocks.
func (s *Service) Pick() (Instance, error) {
	if instance, ok := s.usable.Load().pick(); ok {
		return instance, nil
	}
	return Instance{}, errorf(ErrNoInstances, "service %s has no instance that is healthy and not draining", s.name)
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

func (s *Service) run(ctx context.Context) error {
	c := s.stream.client
	request := &pb.WatchServicesRequest{
		Namespace: c.namespace, Scope: &pb.WatchServicesRequest_Service{Service: s.name}, AtLeastRevision: c.revision.Load(),
	}
	if s.state.checksum != 0 {
		request.Known = []*pb.KnownService{{Service: s.name, Revision: s.state.summary.GetLastChangeRevision(), Checksum: s.state.checksum}}
	}
	sub, err := s.stream.subscribe(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Services{Services: request}})
	if err != nil {
		return err
	}
	for state := newServiceState(); s.stream.err() == nil; {
		update, err := sub.next(ctx, nil)
		if err != nil {
			return err
		}
		message := update.GetServices()
		if len(message.GetResumed()) > 0 {
			*state = serviceState{maps.Clone(s.state.instances), s.state.summary, s.state.checksum}
		}
		state.apply(message)
		if message.GetComplete() {
			s.state = state
		}
		if s.state == state {
			c.observeRevision(message.GetRevision())
			if s.unsaved != nil {
				replace(s.unsaved, state.toProto())
			}
			s.usable.Store(state.usable())
			s.stream.caughtUp()
			s.notify()
		}
	}
	return s.stream.err()
}

func (s *Service) notify() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
	s.stream.establish()
}

func (s *Service) startFromCache(cache cacheFile) {
	if saved := (&pb.WatchServicesResponse{}); s.usable.Load() == nil && s.stream.readCache(cache, saved) {
		state := newServiceState()
		if state.apply(saved); s.usable.CompareAndSwap(nil, state.usable()) {
			s.notify()
		}
	}
}

// save writes the cache in a goroutine of its own, so that a slow disk delays no update.
func (s *Service) save(cache cacheFile) {
	for s.stream.err() == nil || len(s.unsaved) > 0 {
		select {
		case state := <-s.unsaved:
			s.stream.writeCache(cache, state)
		case <-s.stream.ctx.Done():
		}
	}
}

type instanceKey struct{ node, id string }

// serviceState holds all instances of a service, whatever their health.
type serviceState struct {
	instances map[instanceKey]*pb.InstanceState
	summary   *pb.ServiceSummary
	checksum  uint64 // Identifies this state to a member; 0 if a subscription cannot resume from it.
}

func newServiceState() *serviceState {
	return &serviceState{instances: map[instanceKey]*pb.InstanceState{}}
}

func (s *serviceState) apply(message *pb.WatchServicesResponse) {
	for _, state := range message.GetInstances() {
		s.instances[instanceKey{state.Instance.GetNode(), state.Instance.GetId()}] = state
		s.checksum = 0
	}
	for _, ref := range message.GetRemoved() {
		delete(s.instances, instanceKey{ref.Node, ref.Id})
		s.checksum = 0
	}
	for _, summary := range message.GetServices() {
		s.summary, s.checksum = summary, message.Checksum
	}
	if len(message.GetServicesRemoved()) > 0 {
		*s = *newServiceState()
	}
}

func (s *serviceState) toProto() *pb.WatchServicesResponse {
	message := &pb.WatchServicesResponse{Services: []*pb.ServiceSummary{s.summary}}
	for _, state := range s.instances {
		message.Instances = append(message.Instances, state)
	}
	return message
}

// usable applies the rules of Discovery.Resolve. While so many instances are critical that the service is protected,
// those get traffic too, unless they have never been healthy.
func (s *serviceState) usable() *weighted[Instance] {
	version := s.summary.GetPolicy().GetDefaultVersion()
	var usable []Instance
	for _, state := range s.instances {
		starting := slices.ContainsFunc(state.Checks, (*pb.CheckState).GetNeverWell)
		healthy := state.Status != pb.HealthStatus_HEALTH_STATUS_CRITICAL || s.summary.GetProtected() && !starting
		if healthy && !state.Instance.Draining && (version == "" || version == state.Instance.Version) {
			usable = append(usable, toInstance(state.Instance))
		}
	}
	slices.SortFunc(usable, func(a, b Instance) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.ID, b.ID)) })
	return newWeighted(usable, func(i Instance) int { return i.Weight })
}
