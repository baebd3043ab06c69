package store

import (
	"cmp"
	"context"
	"sync/atomic"

	"google.golang.org/grpc/attributes"
	"google.golang.org/grpc/balancer"
	"google.golang.org/grpc/balancer/base"
	"google.golang.org/grpc/resolver"
)

// gRPC's default balancer uses only one address, and none of its others takes weights from a resolver.
const balancerName = "store_weighted"

func init() {
	balancer.Register(base.NewBalancerBuilder(balancerName, pickerBuilder{}, base.Config{}))
}

// Resolver returns a resolver for grpc.WithResolvers. A channel to "store:///NAME" spreads its calls by weight over the
// instances of that service that may get traffic. It uses the port named "grpc", or else the default port;
// "store:///NAME?port=admin" selects another one.
func (c *Client) Resolver() resolver.Builder { return resolverBuilder{c} }

type resolverBuilder struct{ client *Client }

func (resolverBuilder) Scheme() string { return "store" }

func (b resolverBuilder) Build(target resolver.Target, channel resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	query := target.URL.Query()
	port := query.Get("port")
	if query.Del("port"); target.URL.Host != "" || target.Endpoint() == "" || len(query) > 0 {
		return nil, invalid("target", target.URL.String(), "store:///NAME or store:///NAME?port=NAME")
	}
	ctx, cancel := context.WithCancel(b.client.ctx)
	r := &serviceResolver{channel: channel, service: target.Endpoint(), port: port, cancel: cancel}
	if !b.client.spawn(func() { r.run(ctx, b.client) }) {
		return nil, closedError("client")
	}
	return r, nil
}

// serviceResolver passes the instances of a service to one gRPC channel.
type serviceResolver struct {
	channel       resolver.ClientConn
	service, port string
	cancel        context.CancelFunc

	// The weights by address. The base balancer keeps an address's first attributes, so those point here instead of
	// holding a weight. A new weight then applies without a new connection.
	weights addressWeights
}

type (
	addressWeights = atomic.Pointer[map[string]int]
	weightsKey     struct{}
)

func (r *serviceResolver) ResolveNow(resolver.ResolveNowOptions) {}

func (r *serviceResolver) Close() { r.cancel() }

// run subscribes again after any error. Meanwhile the channel keeps the addresses that it has.
func (r *serviceResolver) run(ctx context.Context, c *Client) {
	for failures := 0; ; failures++ {
		r.channel.ReportError(r.follow(ctx, c))
		if !c.sleep(ctx, backoff(failures, maxStreamBackoff)) {
			return
		}
	}
}

func (r *serviceResolver) follow(ctx context.Context, c *Client) error {
	service, err := c.SubscribeService(ctx, r.service)
	if err != nil {
		return err
	}
	defer service.Close()
	for {
		instances, err := service.Next(ctx)
		if err != nil {
			return err
		}
		r.update(instances)
	}
}

func (r *serviceResolver) update(instances []Instance) {
	weights := map[string]int{}
	for _, instance := range instances {
		if r.port == "" {
			instance.Port = cmp.Or(instance.NamedPorts["grpc"], instance.Port)
		} else {
			instance.Port = instance.NamedPorts[r.port]
		}
		if instance.Port != 0 {
			weights[instance.HostPort()] += instance.Weight
		}
	}
	r.weights.Store(&weights)
	state := resolver.State{ServiceConfig: r.channel.ParseServiceConfig(`{"loadBalancingConfig": [{"` + balancerName + `": {}}]}`)}
	for address := range weights {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address, Attributes: attributes.New(weightsKey{}, &r.weights)})
	}
	_ = r.channel.UpdateState(state) // An error asks a resolver to poll again, but changes are pushed here.
	if len(weights) == 0 {
		r.channel.ReportError(errorf(ErrNoInstances, "service %s has no instance that is healthy, is not draining and has the port", r.service))
	}
}

type pickerBuilder struct{}

func (pickerBuilder) Build(info base.PickerBuildInfo) balancer.Picker {
	var ready []balancer.SubConn
	for conn := range info.ReadySCs {
		ready = append(ready, conn)
	}
	return picker{newWeighted(ready, func(conn balancer.SubConn) int {
		address := info.ReadySCs[conn].Address
		if weights, ok := address.Attributes.Value(weightsKey{}).(*addressWeights); ok {
			return (*weights.Load())[address.Addr]
		}
		return defaultWeight
	})}
}

type picker struct{ ready *weighted[balancer.SubConn] }

func (p picker) Pick(balancer.PickInfo) (balancer.PickResult, error) {
	if conn, ok := p.ready.pick(); ok {
		return balancer.PickResult{SubConn: conn}, nil
	}
	return balancer.PickResult{}, balancer.ErrNoSubConnAvailable
}
