package store

import (
	"errors"
	"fmt"

	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/resolver"
)

// gRPC's default balancer uses only one address, and none of its others takes weights from a resolver.
const balancerName = "store_weighted"

func init() { balancer.Register(balancerBuilder{}) }

// addressGroup is a share of a channel's calls, and the addresses that divide it.
type addressGroup struct {
	weight  int
	weights map[string]int // By address.
	empty   error          // The error of a call if there is no address.
}

// groupsKey is the attribute of a resolver's state that holds a *[]addressGroup.
type groupsKey struct{}

type balancerBuilder struct{}

func (balancerBuilder) Name() string { return balancerName }

func (balancerBuilder) Build(channel balancer.ClientConn, _ balancer.BuildOptions) balancer.Balancer {
	return &groupBalancer{channel: channel, backends: map[string]*subchannel{}}
}

// groupBalancer connects to all addresses. A call first chooses a group, and then one of its ready addresses, so a
// failing group never passes its calls on to another. gRPC serializes all calls of its methods and listeners.
type groupBalancer struct {
	channel  balancer.ClientConn
	groups   []addressGroup
	backends map[string]*subchannel
}

type subchannel struct {
	conn    balancer.SubConn
	ready   bool
	failure error // Set from a failure until the connection is ready again, so that no call waits for it forever.
}

func (b *groupBalancer) UpdateClientConnState(update balancer.ClientConnState) error {
	all := addressGroup{weights: map[string]int{}, empty: errors.New("the resolver has no addresses")}
	for _, address := range update.ResolverState.Addresses {
		all.weights[address.Addr] = 1
		if b.backends[address.Addr] == nil {
			if err := b.connect(address); err != nil {
				return err
			}
		}
	}
	for address, backend := range b.backends {
		if all.weights[address] == 0 {
			backend.conn.Shutdown()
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

func (b *groupBalancer) connect(address resolver.Address) (err error) {
	backend := &subchannel{}
	listener := func(state balancer.SubConnState) {
		if b.backends[address.Addr] != backend {
			return
		}
		switch backend.ready = state.ConnectivityState == connectivity.Ready; state.ConnectivityState {
		case connectivity.Ready:
			backend.failure = nil
		case connectivity.TransientFailure:
			backend.failure = fmt.Errorf("last connection error: %v", state.ConnectionError)
		case connectivity.Idle:
			backend.conn.Connect()
		}
		b.updatePicker()
	}
	// Health checks run only if the application's service config asks for them.
	//lint:ignore SA1019 The notice is about several addresses, and there is no other way to connect.
	backend.conn, err = b.channel.NewSubConn([]resolver.Address{address}, balancer.NewSubConnOptions{HealthCheckEnabled: true, StateListener: listener})
	if err == nil {
		b.backends[address.Addr] = backend
		backend.conn.Connect()
	}
	return err
}

func (b *groupBalancer) updatePicker() {
	state := connectivity.TransientFailure
	groups := mapSlice(b.groups, func(group addressGroup) readyGroup {
		result := readyGroup{weight: group.weight, otherwise: group.empty}
		var ready []readyConn
		for address, weight := range group.weights {
			switch backend := b.backends[address]; {
			case backend == nil:
			case backend.ready:
				ready, state = append(ready, readyConn{backend.conn, weight}), connectivity.Ready
			case backend.failure == nil:
				if result.otherwise = balancer.ErrNoSubConnAvailable; state != connectivity.Ready {
					state = connectivity.Connecting
				}
			case result.otherwise != balancer.ErrNoSubConnAvailable:
				result.otherwise = backend.failure
			}
		}
		result.ready = newWeighted(ready, func(c readyConn) int { return c.weight })
		return result
	})
	picker := groupPicker{newWeighted(groups, func(g readyGroup) int { return g.weight })}
	b.channel.UpdateState(balancer.State{ConnectivityState: state, Picker: picker})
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

type readyConn struct {
	conn   balancer.SubConn
	weight int
}

type readyGroup struct {
	weight    int
	ready     *weighted[readyConn]
	otherwise error
}

type groupPicker struct{ groups *weighted[readyGroup] }

func (p groupPicker) Pick(balancer.PickInfo) (balancer.PickResult, error) {
	group, _ := p.groups.pick()
	if ready, ok := group.ready.pick(); ok {
		return balancer.PickResult{SubConn: ready.conn}, nil
	}
	return balancer.PickResult{}, group.otherwise
}
