package store

import (
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/resolver"
)

// gRPC's default balancer uses only one address, and none of its others takes weights from a resolver.
const balancerName = "store_weighted"

func init() { balancer.Register(balancerBuilder{}) }

// addressGroup is a share of a channel's calls, and the addresses that divide it.
type addressGroup struct {
	weight    int
	tiers     []map[string]int // The weights by address. A tier gets calls while all connections before it have failed.
	slowStart time.Duration
	empty     error // The error of a call if there is no address.
}

// groupsKey is the attribute of a resolver's state that holds a *[]addressGroup.
type groupsKey struct{}

type balancerBuilder struct{}

func (balancerBuilder) Name() string { return balancerName }

func (balancerBuilder) Build(channel balancer.ClientConn, _ balancer.BuildOptions) balancer.Balancer {
	return &groupBalancer{channel: channel, backends: map[string]*subchannel{}}
}

// groupBalancer connects to the addresses that get calls. A call first chooses a group, and then one of its ready addresses, so a
// failing group never passes its calls on to another. gRPC serializes all calls of its methods and listeners.
type groupBalancer struct {
	channel  balancer.ClientConn
	groups   []addressGroup
	backends map[string]*subchannel
}

type subchannel struct {
	conn    balancer.SubConn
	ready   *backend // Nil unless the connection is ready.
	idle    bool     // Whether it waits for a request to connect.
	failure error    // Set from a failure until the connection is ready again, so that no call waits for it forever.
}

func (b *groupBalancer) UpdateClientConnState(update balancer.ClientConnState) error {
	weights := map[string]int{}
	all := addressGroup{tiers: []map[string]int{weights}, slowStart: defaultSlowStart, empty: errors.New("the resolver has no addresses")}
	for _, address := range update.ResolverState.Addresses {
		weights[address.Addr] = 1
		if b.backends[address.Addr] == nil {
			if err := b.add(address); err != nil {
				return err
			}
		}
	}
	for address, sub := range b.backends {
		if weights[address] == 0 {
			sub.conn.Shutdown()
			delete(b.backends, address)
		}
	}
	b.groups = []addressGroup{all}
	if groups, ok := update.ResolverState.Attributes.Value(groupsKey{}).(*[]addressGroup); ok {
		b.groups = *groups
	}
	b.updatePicker()
	return nil
}

func (b *groupBalancer) add(address resolver.Address) (err error) {
	sub := &subchannel{idle: true}
	listener := func(state balancer.SubConnState) {
		if b.backends[address.Addr] != sub {
			return
		}
		sub.ready, sub.idle = nil, state.ConnectivityState == connectivity.Idle
		switch state.ConnectivityState {
		case connectivity.Ready:
			sub.ready, sub.failure = newBackend(), nil
		case connectivity.TransientFailure:
			sub.failure = fmt.Errorf("last connection error: %v", state.ConnectionError)
		}
		b.updatePicker()
	}
	// Health checks run only if the application's service config asks for them.
	//lint:ignore SA1019 The notice is about several addresses, and there is no other way to connect.
	sub.conn, err = b.channel.NewSubConn([]resolver.Address{address}, balancer.NewSubConnOptions{HealthCheckEnabled: true, StateListener: listener})
	if err == nil {
		b.backends[address.Addr] = sub
	}
	return err
}

func (b *groupBalancer) updatePicker() {
	state := connectivity.TransientFailure
	groups := mapSlice(b.groups, func(group addressGroup) readyGroup {
		result := b.connect(group)
		if len(result.ready.items) > 0 {
			state = connectivity.Ready
		} else if result.otherwise == balancer.ErrNoSubConnAvailable && state != connectivity.Ready {
			state = connectivity.Connecting
		}
		return result
	})
	picker := groupPicker{newWeighted(groups, func(g readyGroup) int { return g.weight })}
	b.channel.UpdateState(balancer.State{ConnectivityState: state, Picker: picker})
}

// connect connects to the tiers of a group up to the first that has not failed, and returns the ready connections of that one.
func (b *groupBalancer) connect(group addressGroup) readyGroup {
	result := readyGroup{weight: group.weight, otherwise: group.empty}
	var ready []candidate[balancer.SubConn]
	for _, tier := range group.tiers {
		for address, weight := range tier {
			switch sub := b.backends[address]; {
			case sub == nil:
				continue
			case sub.ready != nil:
				ready = append(ready, candidate[balancer.SubConn]{sub.ready, sub.conn, weight})
			case sub.failure == nil:
				result.otherwise = balancer.ErrNoSubConnAvailable
			case result.otherwise != balancer.ErrNoSubConnAvailable:
				result.otherwise = sub.failure
			}
			if sub := b.backends[address]; sub.idle {
				sub.idle = false
				sub.conn.Connect()
			}
		}
		if len(ready) > 0 || result.otherwise == balancer.ErrNoSubConnAvailable {
			break
		}
	}
	result.ready = newCandidates(ready, group.slowStart)
	return result
}

// ResolverError keeps the addresses that the channel has.
func (b *groupBalancer) ResolverError(err error) {
	if len(b.backends) == 0 {
		b.groups = []addressGroup{{empty: fmt.Errorf("last resolver error: %v", err)}}
		b.updatePicker()
	}
}

func (b *groupBalancer) UpdateSubConnState(balancer.SubConn, balancer.SubConnState) {}

func (b *groupBalancer) ExitIdle() {}

func (b *groupBalancer) Close() {}

type readyGroup struct {
	weight    int
	ready     candidates[balancer.SubConn]
	otherwise error
}

type groupPicker struct{ groups *weighted[readyGroup] }

func (p groupPicker) Pick(balancer.PickInfo) (balancer.PickResult, error) {
	group, _ := p.groups.pick()
	if ready, ok := group.ready.choose(uptime(), func(*backend) bool { return false }); ok {
		return balancer.PickResult{SubConn: ready.item}, nil
	}
	return balancer.PickResult{}, group.otherwise
}
