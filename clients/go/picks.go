package store

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"time"

	pb "store.dev/store/storev1"
)

// locality is where a caller runs. An empty field is unknown.
type locality struct{ zone, region string }

// callerSettings describe the application as a caller of services.
type callerSettings struct {
	locality
	identity *pb.ConfigInstance
}

// WithZone sets where the application runs. [Service.Pick] and [Client.Resolver] then prefer the instances in that zone, and
// after them those in that region. Either may be empty.
func WithZone(zone, region string) Option {
	return func(s *settings) { s.caller.locality = locality{zone, region} }
}

// WithCaller sets the id and labels by which a canary release of a traffic policy selects the application. The default id
// is the value of HOSTNAME.
func WithCaller(id string, labels map[string]string) Option {
	return func(s *settings) { s.caller.identity = &pb.ConfigInstance{Id: id, Labels: maps.Clone(labels)} }
}

func (c callerSettings) withDefaults() callerSettings {
	c.identity = cmp.Or(c.identity, &pb.ConfigInstance{Id: os.Getenv("HOSTNAME")})
	return c
}

// serviceView is what an application sees of a service. Immutable, except for the positions of its picks.
type serviceView struct {
	usable   []Instance
	targets  *weighted[pickTarget]
	backends map[backendKey]*backend
}

// pickTarget is a target of a route, with the instances that get its share of the picks.
type pickTarget struct {
	*pb.TrafficTarget
	// The nearest instances, those of all zones, and the reserve of the failover targets. A tier gets picks while all
	// instances before it are avoided.
	tiers []candidates[Instance]
}

// choose returns an instance other than those to which a call could not connect, if there is one.
func (t pickTarget) choose(refused []*backend) (one candidate[Instance], ok bool) {
	now := uptime()
	for _, evenAvoided := range [...]bool{false, true} {
		for _, tier := range t.tiers {
			if one, ok = tier.choose(now, func(b *backend) bool { return slices.Contains(refused, b) || !evenAvoided && b.avoided(now) }); ok {
				return one, true
			}
		}
	}
	return one, false
}

func (t pickTarget) name() string {
	name := t.Service
	if t.Subset != "" {
		name += " subset " + t.Subset
	}
	if t.Port != "" {
		name += " port " + t.Port
	}
	return name
}

// routeTargets returns the targets that get picks, each with its service and weight. A member sends only the route
// of a call without attributes. An older one sends all routes, of which the first without conditions applies.
func routeTargets(service string, policy *pb.TrafficPolicy) (targets []*pb.TrafficTarget) {
	matchesAll := func(m *pb.TrafficMatch) bool {
		return len(m.Methods)+len(m.Hosts)+len(m.Headers)+len(m.Query) == 0 && m.Path+m.PathRegex == "" && len(m.PathPrefix) <= 1
	}
	for _, route := range policy.GetRoutes() {
		if len(route.Matches) > 0 && !slices.ContainsFunc(route.Matches, matchesAll) {
			continue
		}
		for _, t := range route.Targets {
			weight := t.GetWeight()
			if len(route.Targets) == 1 {
				weight = 100
			}
			target := &pb.TrafficTarget{Service: cmp.Or(t.Service, service), Subset: t.Subset, Weight: &weight}
			if t.Tls == nil { // Only proxies apply a target's TLS, and its port would not accept a call without it.
				target.Port = t.Port
			}
			if weight > 0 {
				targets = append(targets, target)
			}
		}
		break
	}
	return targets
}

// newServiceView applies a policy, which may be nil. A target whose service is not in states gets no share.
func newServiceView(service string, policy *pb.TrafficPolicy, states map[string]*serviceState, from locality, before *serviceView) *serviceView {
	backends := keepBackends(states, cmp.Or(before, &serviceView{}).backends)
	targets := slices.DeleteFunc(routeTargets(service, policy), func(t *pb.TrafficTarget) bool { return states[t.Service] == nil })
	if len(targets) == 0 {
		targets = []*pb.TrafficTarget{{Service: service}}
	}
	picks := mapSlice(targets, func(t *pb.TrafficTarget) pickTarget { return states[t.Service].pickTarget(t, policy, from, backends) })
	return &serviceView{
		usable:   mapSlice(states[service].usable(nil, false), func(s *pb.InstanceState) Instance { return toInstance(s.Instance) }),
		targets:  newWeighted(picks, func(t pickTarget) int { return int(t.GetWeight()) }),
		backends: backends,
	}
}

type instanceKey struct{ node, id string }

// serviceState holds all instances of a service, whatever their health.
type serviceState struct {
	instances map[instanceKey]*pb.InstanceState
	summary   *pb.ServiceSummary
	checksum  uint64                    // Identifies this state to a member; 0 if a subscription cannot resume from it.
	encoded   *pb.WatchServicesResponse // The result of toProto; nil after a change.
}

func newServiceState() *serviceState {
	return &serviceState{instances: map[instanceKey]*pb.InstanceState{}}
}

func (s *serviceState) clone() *serviceState {
	return &serviceState{instances: maps.Clone(s.instances), summary: s.summary, checksum: s.checksum}
}

func (s *serviceState) apply(message *pb.WatchServicesResponse) {
	s.encoded = nil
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
	if s.encoded == nil {
		s.encoded = &pb.WatchServicesResponse{Services: []*pb.ServiceSummary{s.summary}, Instances: slices.Collect(maps.Values(s.instances))}
	}
	return s.encoded
}

// usable applies the rules of Discovery.Resolve to a subset, or with nil to the default version.
func (s *serviceState) usable(subset *pb.TrafficSubset, reserve bool) (usable []*pb.InstanceState) {
	subset = cmp.Or(subset, &pb.TrafficSubset{Version: s.summary.GetPolicy().GetDefaultVersion()})
	for _, state := range s.instances {
		if state.Reserve == reserve && s.getsTraffic(state) && inSubset(state.Instance, subset) {
			usable = append(usable, state)
		}
	}
	slices.SortFunc(usable, func(a, b *pb.InstanceState) int {
		return cmp.Or(cmp.Compare(a.Instance.Node, b.Instance.Node), cmp.Compare(a.Instance.Id, b.Instance.Id))
	})
	return usable
}

// getsTraffic is also true for the critical instances of a protected service, unless they have never been healthy.
func (s *serviceState) getsTraffic(state *pb.InstanceState) bool {
	starting := slices.ContainsFunc(state.Checks, (*pb.CheckState).GetNeverWell)
	return (isHealthy(state) || s.summary.GetProtected() && !starting) && !state.Instance.Draining
}

func isHealthy(state *pb.InstanceState) bool {
	return state.Status != pb.HealthStatus_HEALTH_STATUS_CRITICAL
}

func inSubset(instance *pb.Instance, subset *pb.TrafficSubset) bool {
	for name, wanted := range subset.Metadata {
		if value, ok := instance.Metadata[name]; !ok || value != wanted {
			return false
		}
	}
	lacksTag := slices.ContainsFunc(subset.Tags, func(tag string) bool { return !slices.Contains(instance.Tags, tag) })
	return !lacksTag && (subset.Version == "" || subset.Version == instance.Version)
}

func (s *serviceState) pickTarget(target *pb.TrafficTarget, policy *pb.TrafficPolicy, from locality, backends map[backendKey]*backend) pickTarget {
	balancing := cmp.Or(policy.GetBalancing(), s.summary.GetPolicy().GetBalancing())
	slowStart := cmp.Or(time.Duration(policy.GetSlowStartMs())*time.Millisecond, defaultSlowStart)
	usable := s.inTarget(target, policy, false)
	tiers := [][]*pb.InstanceState{s.nearest(usable, from, policy.GetFailoverZones())}
	if len(tiers[0]) < len(usable) {
		tiers = append(tiers, usable)
	}
	if len(usable) > 0 {
		tiers = append(tiers, s.inTarget(target, policy, true))
	}
	return pickTarget{target, mapSlice(tiers, func(tier []*pb.InstanceState) candidates[Instance] {
		return newCandidates(mapSlice(tier, func(state *pb.InstanceState) candidate[Instance] {
			instance := toInstance(state.Instance)
			instance.Port = cmp.Or(instance.NamedPorts[target.Port], instance.Port)
			if balancing == pb.Balancing_BALANCING_ROUND_ROBIN || balancing == pb.Balancing_BALANCING_RANDOM {
				return candidate[Instance]{backends[keyOf(state.Instance)], instance, 1}
			}
			return candidate[Instance]{backends[keyOf(state.Instance)], instance, instance.Weight}
		}), slowStart)
	})}
}

func (s *serviceState) inTarget(target *pb.TrafficTarget, policy *pb.TrafficPolicy, reserve bool) (usable []*pb.InstanceState) {
	if target.Subset == "" {
		usable = s.usable(nil, reserve)
	} else if at := slices.IndexFunc(policy.Subsets, func(s *pb.TrafficSubset) bool { return s.Name == target.Subset }); at >= 0 {
		usable = s.usable(policy.Subsets[at], reserve)
	}
	return slices.DeleteFunc(usable, func(state *pb.InstanceState) bool {
		return target.Port != "" && !slices.ContainsFunc(state.Instance.Ports, func(p *pb.Port) bool { return p.Name == target.Port })
	})
}

// nearest returns the first of these that has enough healthy instances: the caller's zone, each failover zone, the
// caller's region, and all.
func (s *serviceState) nearest(usable []*pb.InstanceState, from locality, failoverZones []string) []*pb.InstanceState {
	var places []locality
	if from.zone != "" {
		places = mapSlice(append([]string{from.zone}, failoverZones...), func(zone string) locality { return locality{zone: zone} })
	}
	if from.region != "" {
		places = append(places, locality{region: from.region})
	}
	policy := s.summary.GetPolicy()
	for _, place := range places {
		var inside []*pb.InstanceState
		var healthy int32
		for _, state := range usable {
			if place == (locality{zone: state.Instance.Zone}) || place == (locality{region: state.Instance.Region}) {
				if inside = append(inside, state); isHealthy(state) {
					healthy++
				}
			}
		}
		if healthy >= max(1, policy.GetZoneMinHealthy()) && !policy.GetNoZonePreference() {
			return inside
		}
	}
	return usable
}
