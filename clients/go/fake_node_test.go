package store_test

import (
	"context"
	"net"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	pb "store.dev/store/storev1"
)

const bufferBytes = 64 << 10

// fakeNode grants every registration, lease and lock, and renews them. The clock of testing/synctest stands still while
// a goroutine waits for a socket, so a test on that clock cannot use the real node.
type fakeNode struct {
	pb.UnimplementedAccessServer
	pb.UnimplementedDiscoveryServer
	pb.UnimplementedLeaseServer
	pb.UnimplementedLocksServer
	pb.UnimplementedSubscriptionsServer
	ttlMs    atomic.Int64                // Of the last lease.
	instance atomic.Pointer[pb.Instance] // New subscriptions get it.
}

func (n *fakeNode) connect(f *fixture) *grpc.ClientConn {
	listener, server := bufconn.Listen(bufferBytes), grpc.NewServer()
	pb.RegisterAccessServer(server, n)
	pb.RegisterDiscoveryServer(server, n)
	pb.RegisterLeaseServer(server, n)
	pb.RegisterLocksServer(server, n)
	pb.RegisterSubscriptionsServer(server, n)
	go server.Serve(listener)
	f.Cleanup(server.Stop)
	conn := must(grpc.NewClient("passthrough:///node", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) })))
	f.Cleanup(func() { conn.Close() })
	return conn
}

func (*fakeNode) WhoAmI(context.Context, *pb.WhoAmIRequest) (*pb.WhoAmIResponse, error) {
	return &pb.WhoAmIResponse{}, nil
}

func (*fakeNode) Register(context.Context, *pb.RegisterRequest) (*pb.RegisterResponse, error) {
	return &pb.RegisterResponse{}, nil
}

func (*fakeNode) Heartbeat(context.Context, *pb.HeartbeatRequest) (*pb.HeartbeatResponse, error) {
	return &pb.HeartbeatResponse{}, nil
}

func (n *fakeNode) Grant(_ context.Context, request *pb.LeaseGrantRequest) (*pb.LeaseGrantResponse, error) {
	n.ttlMs.Store(request.TtlMs)
	return &pb.LeaseGrantResponse{LeaseId: 1, TtlMs: request.TtlMs}, nil
}

func (n *fakeNode) KeepAlive(stream pb.Lease_KeepAliveServer) error {
	if _, err := stream.Recv(); err != nil {
		return err
	}
	return stream.Send(&pb.LeaseKeepAliveResponse{Results: []*pb.LeaseKeepAliveResult{{TtlMs: n.ttlMs.Load()}}})
}

func (*fakeNode) Lock(context.Context, *pb.LockRequest) (*pb.LockResponse, error) {
	return &pb.LockResponse{Token: 1}, nil
}

func (n *fakeNode) RenewLock(context.Context, *pb.RenewLockRequest) (*pb.RenewLockResponse, error) {
	return &pb.RenewLockResponse{TtlMs: n.ttlMs.Load()}, nil
}

func (n *fakeNode) Subscribe(stream pb.Subscriptions_SubscribeServer) error {
	for {
		request, err := stream.Recv()
		if err != nil {
			return err
		}
		for _, command := range request.Commands {
			update := &pb.SubscriptionUpdate{Id: command.Id}
			switch {
			case command.GetServices() != nil:
				services := &pb.WatchServicesResponse{Complete: true}
				if instance := n.instance.Load(); instance != nil {
					services.Instances = []*pb.InstanceState{{Instance: instance}}
				}
				update.Update = &pb.SubscriptionUpdate_Services{Services: services}
			case command.GetTraffic() != nil:
				update.Update = &pb.SubscriptionUpdate_Traffic{Traffic: &pb.TrafficWatchResponse{InStep: true}}
			default:
				continue
			}
			if err := stream.Send(&pb.SubscribeResponse{Updates: []*pb.SubscriptionUpdate{update}}); err != nil {
				return err
			}
		}
	}
}
