package store_test

import (
	"net"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

func (f *fixture) backend() (port int, _ *grpc.Server) {
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, health.NewServer())
	return f.serve(server).Port, server
}

func (f *fixture) dial(target string) *grpc.ClientConn {
	conn := must(grpc.NewClient(target, grpc.WithResolvers(f.admin.Resolver()), grpc.WithTransportCredentials(insecure.NewCredentials())))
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
