package store

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	pb "store.dev/store/storev1"
)

const (
	maxCallerBytes = 1024
	// policyPart stands for the traffic policy among the names of services.
	policyPart = "/policy"
	// The delay after a refusal grows, because the members log each denial.
	firstRefusalDelay = 2 * time.Second
	lastRefusalDelay  = 5 * time.Minute
)

// serviceParts is one attempt of a [Service], which subscribes to the instances, the traffic policy, and the services
// that it routes to. The view changes only while the member has responded for all of these parts, so a pick never sees new
// instances with a policy from before an interruption.
type serviceParts struct {
	*Service
	first      *subscription // To the service's own instances. The other parts join its stream.
	ctx        context.Context
	fail       context.CancelCauseFunc
	goroutines sync.WaitGroup

	// Guarded by Service.mu.
	others  map[string]context.CancelFunc // The parts besides the service's own instances.
	awaited map[string]bool
	lost    map[string]bool // The refused parts that make the service stale.
}

func (s *Service) run(ctx context.Context) error {
	p := &serviceParts{Service: s, lost: map[string]bool{}, others: map[string]context.CancelFunc{}, awaited: map[string]bool{}}
	p.ctx, p.fail = context.WithCancelCause(ctx)
	defer p.goroutines.Wait()
	defer p.fail(nil)
	return p.followInstances(p.ctx, s.name)
}

// start follows another part, unless it does so already. Picks go on without a part that is refused. The caller holds mu.
func (p *serviceParts) start(name string) {
	if name == p.name || p.others[name] != nil {
		return
	}
	ctx, cancel := context.WithCancel(p.ctx)
	p.others[name], p.awaited[name] = cancel, true
	what, follow := "the service "+name, func() error { return p.followInstances(ctx, name) }
	if name == policyPart {
		what, follow = "the configuration store.traffic/"+p.name, func() error { return p.followPolicy(ctx) }
	}
	c := p.stream.client
	p.goroutines.Go(func() {
		for delay := firstRefusalDelay; ctx.Err() == nil; delay = min(2*delay, lastRefusalDelay) {
			err := follow()
			if ctx.Err() != nil {
				return
			}
			if !errors.Is(err, ErrPermissionDenied) && !errors.Is(err, Code("QUOTA_EXCEEDED")) && !errors.Is(err, ErrTooLarge) {
				p.fail(err)
				return
			}
			if delay == firstRefusalDelay {
				c.log.Warn("store: cannot read "+what+", so picks may ignore the traffic policy", "stream", p.stream.what, "error", err)
			}
			p.settle(ctx, name, func() bool {
				if name != policyPart || p.policy != nil { // A caller that has never read the policy may not need it.
					p.lost[name] = true
				}
				return true
			})
			c.sleep(ctx, delay)
		}
	})
}

// settle runs update, which reports whether a part is complete. It then replaces the view if no other part is missing.
func (p *serviceParts) settle(ctx context.Context, name string, update func() bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if delete(p.lost, name); ctx.Err() != nil || !update() {
		return
	}
	delete(p.awaited, name)
	// The policy starts after the instances, because the member has then reached every revision that was seen.
	p.start(policyPart)
	if name == policyPart {
		wanted := map[string]bool{p.name: true, policyPart: true}
		for _, target := range routeTargets(p.name, p.policy) {
			wanted[target.Service] = true
			p.start(target.Service)
		}
		for other, cancel := range p.others {
			if !wanted[other] {
				cancel()
				delete(p.others, other)
				delete(p.awaited, other)
				delete(p.lost, other)
			}
		}
		maps.DeleteFunc(p.states, func(service string, _ *serviceState) bool { return !wanted[service] })
	}
	if len(p.awaited) == 0 {
		p.saveLater()
		p.stream.current.Store(len(p.lost) == 0)
		p.publish(p.policy, p.states)
	}
}

func (p *serviceParts) followInstances(ctx context.Context, name string) error {
	c := p.stream.client
	request := &pb.WatchServicesRequest{
		Namespace: c.namespace, Scope: &pb.WatchServicesRequest_Service{Service: name}, AtLeastRevision: c.revision.Load(),
		WithReserve: true,
	}
	p.mu.Lock()
	known, state := cmp.Or(p.states[name], newServiceState()), newServiceState()
	p.mu.Unlock()
	if known.checksum != 0 {
		request.Known = []*pb.KnownService{{Service: name, Revision: known.summary.GetLastChangeRevision(), Checksum: known.checksum}}
	}
	return p.follow(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Services{Services: request}}, func(update *pb.SubscriptionUpdate) {
		message := update.GetServices()
		p.settle(ctx, name, func() bool {
			if len(message.GetResumed()) > 0 {
				state = known.clone()
			}
			if state.apply(message); !message.GetComplete() && p.states[name] != state {
				return false
			}
			p.states[name] = state
			c.observeRevision(message.GetRevision())
			return true
		})
	})
}

func (p *serviceParts) followPolicy(ctx context.Context) error {
	c := p.stream.client
	request := &pb.TrafficWatchRequest{Namespace: c.namespace, Services: []string{p.name}, Caller: c.caller.identity, DefaultRouteOnly: true}
	policy, inStep := &pb.TrafficPolicy{}, false
	return p.follow(ctx, &pb.SubscriptionCommand{Command: &pb.SubscriptionCommand_Traffic{Traffic: request}}, func(update *pb.SubscriptionUpdate) {
		message := update.GetTraffic()
		for _, version := range message.GetPolicies() {
			policy = cmp.Or(version.Resolved, version.Policy)
			c.observeRevision(version.Revision)
		}
		if inStep = inStep || message.GetInStep(); inStep {
			c.observeRevision(message.GetHeader().GetRevision())
			p.settle(ctx, policyPart, func() bool {
				p.policy = policy
				return true
			})
		}
	})
}

// follow runs one subscription until it fails.
func (p *serviceParts) follow(ctx context.Context, start *pb.SubscriptionCommand, receive func(*pb.SubscriptionUpdate)) (err error) {
	var sub *subscription
	if p.first == nil {
		if sub, err = p.stream.subscribe(ctx, start); err != nil {
			return err
		}
		p.first = sub
	} else {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		sub = p.first.stream.add(ctx, start)
	}
	for ctx.Err() == nil {
		update, err := sub.next(ctx, nil)
		if err != nil {
			return err
		}
		receive(update)
	}
	return context.Cause(ctx)
}
