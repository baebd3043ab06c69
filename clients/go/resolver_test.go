package store_test

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

func (f *fixture) backend() (port int, _ *grpc.Server) {
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, health.NewServer())
	return f.serve(server).Port, server
}

func (f *fixture) dial(target string, options ...grpc.DialOption) *grpc.ClientConn {
	options = append(options, grpc.WithResolvers(f.admin.Resolver()), grpc.WithTransportCredentials(insecure.NewCredentials()))
	conn := must(grpc.NewClient(target, options...))
	f.Cleanup(func() { conn.Close() })
	return conn
}

// call returns the port of the backend that served a call.
func (f *fixture) call(conn *grpc.ClientConn, waitForReady bool) (int, error) {
	var remote peer.Peer
	if _, err := healthpb.NewHealthClient(conn).Check(f.ctx, &healthpb.HealthCheckRequest{}, grpc.Peer(&remote), grpc.WaitForReady(waitForReady)); err != nil {
		return 0, err
	}
	return remote.Addr.(*net.TCPAddr).Port, nil
}

func TestResolverFollowsWeightsAndDrain(t *testing.T) {
	parallel(t, func(f *fixture) {
		conn := f.dial("store:///s")
		f.eventually(func() bool { return strings.Contains(errOf(f.call(conn, false)).Error(), "service s has no instance") })
		a, _ := f.backend()
		b, _ := f.backend()
		registration := must(f.admin.Register(f.ctx, instance("a", a, 300), testTimeout))
		must(f.call(conn, true))
		inFlight := must(healthpb.NewHealthClient(conn).Watch(f.ctx, &healthpb.HealthCheckRequest{}))
		must(inFlight.Recv())
		ended := async(func() error { return errOf(inFlight.Recv()) })
		must(f.admin.Register(f.ctx, instance("b", b, 100), testTimeout))
		reachesA := func() bool { return must(f.call(conn, false)) == a }
		f.awaitShare(75, reachesA)
		must(f.discovery().UpdateInstance(f.ctx, &pb.UpdateInstanceRequest{Namespace: f.namespace, Ref: ref("a"), Weight: proto.Int32(25)}))
		f.awaitShare(20, reachesA)
		go registration.Drain(f.ctx, time.Hour)
		f.awaitShare(0, reachesA)
		f.equal(len(ended), 0)
	})
}

func TestResolverAvoidsCrashedInstance(t *testing.T) {
	parallel(t, func(f *fixture) {
		a, server := f.backend()
		b, _ := f.backend()
		must(f.admin.Register(f.ctx, instance("a", a, 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", b, 1), testTimeout))
		conn := f.dial("store:///s")
		reachesB := func() bool {
			port, _ := f.call(conn, false)
			return port == b
		}
		f.awaitShare(50, reachesB)
		server.Stop()
		f.awaitShare(100, reachesB)
	})
}

func TestResolverSelectsPort(t *testing.T) {
	parallel(t, func(f *fixture) {
		first, _ := f.backend()
		second, _ := f.backend()
		registered := instance("a", first, 1)
		registered.NamedPorts = map[string]int{"grpc": second}
		must(f.admin.Register(f.ctx, registered, testTimeout))
		f.equal(must(f.call(f.dial("store:///s"), false)), second)
		f.equal(must(f.call(f.dial("store:///s?port=default"), false)), first)
		f.equal(strings.Contains(errOf(f.call(f.dial("store://s"), false)).Error(), "expected: store:///NAME"), true)
	})
}

func TestResolverFollowsPolicyAndNeverSpillsIntoAnotherSubset(t *testing.T) {
	parallel(t, func(f *fixture) {
		a, _ := f.backend()
		b, server := f.backend()
		f.applyPolicy(subsets + "routes: [{targets: [{subset: old, weight: 20}, {subset: new, weight: 80}]}]")
		f.registerVersions(a, b)
		conn := f.dial("store:///s")
		reachesA := func() bool {
			port, _ := f.call(conn, false)
			return port == a
		}
		f.awaitShare(20, reachesA)
		server.Stop()
		f.awaitShare(80, func() bool { return status.Code(errOf(f.call(conn, false))) == codes.Unavailable })
		f.applyPolicy(rolledBack)
		f.awaitShare(100, reachesA)
	})
}

func TestResolverPrefersZone(t *testing.T) {
	parallel(t, func(f *fixture) {
		ports := map[string]int{}
		for _, zone := range []string{"far", "near"} {
			ports[zone], _ = f.backend()
			registered := instance(zone, ports[zone], 1)
			registered.Zone = zone
			must(f.admin.Register(f.ctx, registered, testTimeout))
		}
		conn := f.dial("store:///s?zone=near")
		f.awaitShare(100, func() bool { return must(f.call(conn, true)) == ports["near"] })
	})
}

func TestResolverKeepsServiceConfig(t *testing.T) {
	parallel(t, func(f *fixture) {
		var calls atomic.Int64
		flaky := grpc.NewServer(grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, serve grpc.UnaryHandler) (any, error) {
			if _, ok := ctx.Deadline(); !ok {
				return nil, status.Error(codes.Internal, "no timeout")
			}
			if calls.Add(1)%2 == 1 {
				return nil, status.Error(codes.Unavailable, "every second call fails")
			}
			return serve(ctx, request)
		}))
		healthpb.RegisterHealthServer(flaky, health.NewServer())
		sick, sickHealth := grpc.NewServer(), health.NewServer()
		sickHealth.Shutdown()
		healthpb.RegisterHealthServer(sick, sickHealth)
		must(f.admin.Register(f.ctx, instance("a", f.serve(flaky).Port, 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", f.serve(sick).Port, 1), testTimeout))
		client := healthpb.NewHealthClient(f.dial("store:///s", grpc.WithDefaultServiceConfig(`{
			"loadBalancingPolicy": "pick_first", "healthCheckConfig": {"serviceName": ""},
			"methodConfig": [{"name": [{}], "timeout": "60s", "waitForReady": true, "maxRequestMessageBytes": 10, "retryPolicy": {
				"maxAttempts": 2, "initialBackoff": "0.001s", "maxBackoff": "0.001s", "backoffMultiplier": 1, "retryableStatusCodes": ["UNAVAILABLE"]
			}}]}`)))
		for range 20 {
			f.equal(must(client.Check(context.Background(), &healthpb.HealthCheckRequest{})).Status, healthpb.HealthCheckResponse_SERVING)
		}
		f.equal(calls.Load(), 40)
		f.equal(status.Code(errOf(client.Check(f.ctx, &healthpb.HealthCheckRequest{Service: "more than ten bytes"}))), codes.ResourceExhausted)
	})
}
