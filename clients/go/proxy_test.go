package store_test

import (
	"cmp"
	"context"
	"io"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

// fault runs before a proxy forwards a message. An error fails the call.
type fault func(ctx context.Context, method string, isResponse bool) error

var errCut = status.Error(codes.Unavailable, "cut by the proxy")

func down(context.Context, string, bool) error { return errCut }

func hang(ctx context.Context, _ string, _ bool) error {
	<-ctx.Done()
	return ctx.Err()
}

func refusal(code string) error {
	return must(status.New(codes.Unavailable, "refused").WithDetails(&errdetails.ErrorInfo{Domain: "store.dev", Reason: code})).Err()
}

func refuse(method, code string) fault {
	return func(_ context.Context, called string, _ bool) error {
		if called == method {
			return refusal(code)
		}
		return nil
	}
}

// proxy stands for a member. It serves plaintext, and forwards all calls to the node.
type proxy struct {
	address string
	node    grpc.ClientConnInterface

	mu        sync.Mutex
	fault     fault
	principal func(context.Context) string // Replaces the node's response to WhoAmI.
	older     bool                         // The member does not know ConfigSubscription.resolve.
	cancels   []context.CancelCauseFunc
	calls     map[string]int    // By method name, without the service.
	requests  map[string][]byte // The last one of each method.
}

var tolerantPings = grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second, PermitWithoutStream: true})

func newProxy(node grpc.ClientConnInterface) *proxy {
	return &proxy{node: node, calls: map[string]int{}, requests: map[string][]byte{}}
}

func (f *fixture) proxy(options ...grpc.ServerOption) *proxy {
	p := newProxy(f.admin.Conn())
	p.address = f.serve(grpc.NewServer(append(options, tolerantPings, grpc.UnknownServiceHandler(p.forward))...)).String()
	return p
}

func (f *fixture) clientVia(timeout time.Duration, proxies ...*proxy) *store.Client {
	var addresses []string
	for _, p := range proxies {
		addresses = append(addresses, p.address)
	}
	return f.client(store.WithEndpoints(addresses...), store.WithCA(""), store.WithTimeout(timeout)).StartWithFirstMember()
}

func (p *proxy) inject(fault fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault = fault
}

// disconnect fails the open calls, and all new ones until inject(nil).
func (p *proxy) disconnect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault = down
	for _, cancel := range p.cancels {
		cancel(errCut)
	}
}

func (p *proxy) count(method string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.calls[method]
}

func (p *proxy) lastRequest(method string, into proto.Message) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return proto.Unmarshal(p.requests[method], into)
}

func (p *proxy) forward(_ any, client grpc.ServerStream) error {
	fullName, _ := grpc.MethodFromServerStream(client)
	method := filepath.Base(fullName)
	ctx, cancel := context.WithCancelCause(client.Context())
	defer cancel(nil)
	p.mu.Lock()
	p.calls[method]++
	p.cancels = append(p.cancels, cancel)
	p.mu.Unlock()
	node, err := p.node.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, fullName)
	if err != nil {
		return err
	}
	go func() {
		if err := p.copy(ctx, method, false, client.RecvMsg, node.SendMsg); err != io.EOF {
			cancel(err)
		} else {
			node.CloseSend()
		}
	}()
	if err = p.copy(ctx, method, true, node.RecvMsg, client.SendMsg); err == io.EOF {
		return nil
	}
	return cmp.Or(context.Cause(ctx), err)
}

func (p *proxy) copy(ctx context.Context, method string, isResponse bool, receive, send func(any) error) error {
	for {
		message := &emptypb.Empty{} // It keeps all fields as unknown ones.
		if err := receive(message); err != nil {
			return err
		}
		p.mu.Lock()
		fault, older, principal := p.fault, p.older, p.principal
		if !isResponse {
			p.requests[method] = message.ProtoReflect().GetUnknown()
		}
		p.mu.Unlock()
		if fault != nil {
			if err := fault(ctx, method, isResponse); err != nil {
				return err
			}
		}
		if principal != nil && method == "WhoAmI" && isResponse {
			message.ProtoReflect().SetUnknown(must(proto.Marshal(&pb.WhoAmIResponse{Principal: principal(ctx)})))
		}
		if older && method == "Subscribe" && !isResponse {
			dropNewFields(message)
		}
		if err := send(message); err != nil {
			return err
		}
	}
}

func dropNewFields(message *emptypb.Empty) {
	request := &pb.SubscribeRequest{}
	must(0, proto.Unmarshal(message.ProtoReflect().GetUnknown(), request))
	for _, command := range request.Commands {
		if config := command.GetConfig(); config != nil {
			config.Resolve = false
		}
		if traffic := command.GetTraffic(); traffic != nil {
			traffic.DefaultRouteOnly = false
		}
	}
	message.ProtoReflect().SetUnknown(must(proto.Marshal(request)))
}
