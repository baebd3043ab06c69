package store

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"google.golang.org/grpc/attributes"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/serviceconfig"
)

// Resolver returns a resolver for grpc.WithResolvers. A channel to "store:///NAME" spreads its calls over the instances of
// that service as [Service.Pick] does. It uses the port that the traffic policy names, or else the port named "grpc", or else
// the default port; "store:///NAME?port=admin" selects another one. The parameters zone and region override [WithZone].
//
// The channel keeps the settings of grpc.WithDefaultServiceConfig, except for the load balancer.
func (c *Client) Resolver() resolver.Builder { return resolverBuilder{c} }

type resolverBuilder struct{ client *Client }

func (resolverBuilder) Scheme() string { return "store" }

func (b resolverBuilder) Build(target resolver.Target, channel resolver.ClientConn, _ resolver.BuildOptions) (resolver.Resolver, error) {
	query := target.URL.Query()
	take := func(name string) string {
		defer query.Del(name)
		return query.Get(name)
	}
	port, from := take("port"), locality{cmp.Or(take("zone"), b.client.caller.zone), cmp.Or(take("region"), b.client.caller.region)}
	if target.URL.Host != "" || target.Endpoint() == "" || len(query) > 0 {
		return nil, invalid("target", target.URL.String(), "store:///NAME, with the optional parameters port, zone and region")
	}
	config, ok := defaultServiceConfig(channel)
	if !ok {
		b.client.log.Warn("store: cannot read the channel's default service config with this version of gRPC; to keep it, name the load balancer " +
			balancerName + " in it, and add grpc.WithDisableServiceConfig")
	}
	ctx, cancel := context.WithCancel(b.client.ctx)
	r := &serviceResolver{
		channel: channel, service: target.Endpoint(), port: port, from: from, cancel: cancel,
		config: channel.ParseServiceConfig(withBalancer(config)),
	}
	if !b.client.spawn(func() { r.run(ctx, b.client) }) {
		return nil, closedError("client")
	}
	return r, nil
}

// defaultServiceConfig returns the argument of grpc.WithDefaultServiceConfig. A resolver can select a balancer only by
// replacing that config, and gRPC has no API that reads it. The tests cover the gRPC of go.mod.
func defaultServiceConfig(channel resolver.ClientConn) (config string, ok bool) {
	value := reflect.ValueOf(channel)
	for _, field := range []string{"cc", "dopts", "defaultServiceConfigRawJSON"} {
		if value = reflect.Indirect(value); value.Kind() != reflect.Struct {
			return "", false
		}
		value = value.FieldByName(field)
	}
	if !value.IsValid() || value.Type() != reflect.TypeFor[*string]() {
		return "", false
	}
	if value.IsNil() {
		return "", true
	}
	return value.Elem().String(), true
}

// withBalancer replaces the load balancer of a service config, which may be empty.
func withBalancer(config string) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal([]byte(config), &fields) // gRPC has validated it.
	kept := map[string]json.RawMessage{"loadBalancingConfig": json.RawMessage(`[{"` + balancerName + `": {}}]`)}
	for name, value := range fields {
		if !strings.HasPrefix(strings.ToLower(name), "loadbalancing") {
			kept[name] = value
		}
	}
	merged, _ := json.Marshal(kept)
	return string(merged)
}

// serviceResolver passes the instances of a service to one gRPC channel.
type serviceResolver struct {
	channel       resolver.ClientConn
	service, port string
	from          locality
	config        *serviceconfig.ParseResult
	cancel        context.CancelFunc
}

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
	service, err := c.subscribeService(ctx, r.service, r.from)
	if err != nil {
		return err
	}
	defer service.Close()
	for {
		if _, err := receive(ctx, service.stream, service.changed); err != nil {
			return err
		}
		r.update(service.view.Load())
	}
}

func (r *serviceResolver) update(view *serviceView) {
	groups := mapSlice(view.targets.items, r.group)
	state := resolver.State{ServiceConfig: r.config, Attributes: attributes.New(groupsKey{}, &groups)}
	listed := map[string]bool{}
	for _, group := range groups {
		for _, tier := range group.tiers {
			for address := range tier {
				if !listed[address] {
					listed[address] = true
					state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
				}
			}
		}
	}
	_ = r.channel.UpdateState(state) // An error asks a resolver to poll again, but changes are pushed here.
}

func (r *serviceResolver) group(target pickTarget) addressGroup {
	return addressGroup{
		weight: int(target.GetWeight()), slowStart: target.tiers[0].slowStart,
		empty: fmt.Errorf("service %s has no instance that is healthy, is not draining and has the port", target.name()),
		tiers: mapSlice(target.tiers, func(tier candidates[Instance]) map[string]int {
			weights := map[string]int{}
			for _, one := range tier.items {
				instance := one.item
				if r.port != "" {
					instance.Port = instance.NamedPorts[r.port]
				} else if target.Port == "" {
					instance.Port = cmp.Or(instance.NamedPorts["grpc"], instance.Port)
				}
				if instance.Port != 0 {
					weights[instance.HostPort()] += one.weight
				}
			}
			return weights
		}),
	}
}
