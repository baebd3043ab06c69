package store

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	pb "store.dev/store/storev1"
)

// Registration is an instance for which the client sends heartbeats. If the cluster has removed the instance, for
// example in a restore, the client registers it again.
type Registration struct {
	client   *Client
	instance *pb.Instance
	// The registration id in ref keeps requests from affecting a successor, and from counting as an operator's.
	ref          *pb.InstanceRef
	ttl          time.Duration
	ctx          context.Context
	cancel       context.CancelCauseFunc
	deregistered release
	draining     atomic.Bool
	current      atomic.Bool // The last heartbeat has found the instance, and no attempt has failed since.

	// Only the heartbeat goroutine uses these fields, once it has started.
	registered bool // A registration has succeeded. Before that, the cluster may have the instance of a predecessor.
	uncertain  bool // A registration had an unknown outcome, and may still be in flight.
	logged     Code // The last failure since a successful heartbeat.
	replaced   bool // Another process has registered the same instance.
}

// Register registers an instance, which gets traffic at once. If its heartbeats stop, it gets none after the TTL, which
// is one second to one day.
func (c *Client) Register(ctx context.Context, instance Instance, ttl time.Duration) (*Registration, error) {
	return c.register(ctx, instance, ttl, false)
}

// RegisterEventually is like Register, but lets an application start during an outage. If the cluster does not respond
// within two seconds, it returns, and keeps trying in the background.
func (c *Client) RegisterEventually(ctx context.Context, instance Instance, ttl time.Duration) (*Registration, error) {
	ctx, cancel := context.WithTimeout(ctx, c.startDelay())
	defer cancel()
	return c.register(ctx, instance, ttl, true)
}

func (c *Client) register(ctx context.Context, instance Instance, ttl time.Duration, eventually bool) (*Registration, error) {
	if ttl < time.Second || ttl > day {
		return nil, invalid("TTL", ttl.String(), "one second to one day")
	}
	message, err := instance.toProto()
	if err != nil {
		return nil, err
	}
	message.TtlMs = ttl.Milliseconds()
	r := &Registration{
		client: c, instance: message, ttl: ttl, deregistered: release{done: make(chan struct{})},
		ref: &pb.InstanceRef{Service: message.Service, Node: message.Node, Id: message.Id, Registration: fmt.Sprintf("%016x", rand.Uint64())},
	}
	sent := time.Now()
	if err := r.register(ctx); eventually && errors.Is(err, context.DeadlineExceeded) {
		c.log.Warn("store: registration failed; retrying", "service", r.ref.Service, "instance", r.ref.Id, "error", err)
		if began := sent; time.Since(began) > cacheDelay/2 {
			c.waitedInVain.Store(&began)
		}
		sent = sent.Add(-ttl)
	} else if err != nil {
		if r.uncertain {
			c.spawn(r.release)
		}
		return nil, err
	}
	r.ctx, r.cancel = context.WithCancelCause(c.ctx)
	if !c.spawn(func() { r.run(sent) }) {
		return nil, &Error{Code: ErrClosed, Message: "the client is closed; the instance will expire", unknown: true}
	}
	return r, nil
}

// Context returns a context that ends when the heartbeats stop: on deregistration, or when the cluster refuses a token
// that cannot be replaced, or an invalid instance. context.Cause returns the reason.
func (r *Registration) Context() context.Context { return r.ctx }

// Stale reports whether the instance is not known to be registered: a heartbeat has failed, or another process has
// registered the same instance.
func (r *Registration) Stale() bool { return !r.current.Load() || r.Err() != nil }

// Err returns nil while the client sends heartbeats, [ErrClosed] after Deregister, and otherwise the error that has
// stopped them.
func (r *Registration) Err() error { return context.Cause(r.ctx) }

// Drain stops new traffic to the instance, waits for the grace period, and deregisters the instance. Keep serving
// until it returns. The instance is also deregistered if a step fails or ctx ends.
func (r *Registration) Drain(ctx context.Context, grace time.Duration) error {
	r.draining.Store(true)
	_, err := write(ctx, r.client.callsWithin(r.ttl), func(conn caller, id *pb.OperationId) (*pb.UpdateInstanceResponse, error) {
		request := &pb.UpdateInstanceRequest{Namespace: conn.namespace, Operation: id, Ref: r.ref, Draining: proto.Bool(true)}
		return pb.NewDiscoveryClient(conn).UpdateInstance(ctx, request)
	})
	if err != nil {
		r.cancel(closedError("registration")) // A deregistration stops new traffic too.
	}
	r.client.sleep(ctx, grace)
	return r.Deregister(ctx)
}

// Deregister stops the heartbeats and removes the instance. If ctx ends or the cluster is unavailable, the client goes on
// trying in the background.
func (r *Registration) Deregister(ctx context.Context) error {
	r.cancel(closedError("registration"))
	return r.deregistered.wait(ctx)
}

func (r *Registration) run(registered time.Time) {
	c := r.client
	due := registered.Add(renewalInterval(r.ttl))
	for failures := 0; c.sleep(r.ctx, time.Until(due)); {
		due = time.Now().Add(renewalInterval(r.ttl))
		switch err := r.heartbeat(); {
		case err == nil || r.ctx.Err() != nil:
			failures, r.logged = 0, ""
		case errors.Is(err, ErrUnauthenticated) && !c.transient(err), errors.Is(err, ErrInvalidArgument), errors.Is(err, ErrTooLarge):
			c.log.Error("store: heartbeats stopped", "service", r.ref.Service, "instance", r.ref.Id, "error", err)
			r.cancel(err)
		default:
			failures++
			r.failed("", translate(err, true))
			due = time.Now().Add(backoff(failures, time.Second))
		}
	}
	r.release()
}

func (r *Registration) failed(_ string, err *Error) {
	r.current.Store(false)
	if err.Code != r.logged && !(err.Code.memberFault() && r.logged.memberFault()) && r.Err() == nil {
		r.logged = err.Code
		r.client.log.Warn("store: heartbeat failed; retrying", "service", r.ref.Service, "instance", r.ref.Id, "error", err)
	}
}

func (r *Registration) release() {
	err := r.deregister(context.Background(), r.client.callsWithin(r.ttl))
	r.deregistered.finish(err)
	r.client.keepReleasing(r.ttl, err, r.deregister)
}

func (r *Registration) heartbeat() error {
	if !r.registered {
		return r.register(r.ctx)
	}
	c := r.client
	request := &pb.HeartbeatRequest{Namespace: c.namespace, Refs: []*pb.InstanceRef{r.ref}}
	reply, err := pb.NewDiscoveryClient(c.renewals(r.ttl, r.maxWait, r.failed)).Heartbeat(r.ctx, request)
	if err != nil || len(reply.Outcomes) != 1 {
		return err
	}
	// The other process keeps the instance. When it has gone, the outcome becomes UNKNOWN.
	replaced := reply.Outcomes[0] == pb.HeartbeatOutcome_HEARTBEAT_OUTCOME_REPLACED
	if replaced && !r.replaced {
		c.log.Warn("store: another process has registered this instance", "service", r.ref.Service, "instance", r.ref.Id)
	}
	r.replaced = replaced
	r.current.Store(!replaced && reply.Outcomes[0] != pb.HeartbeatOutcome_HEARTBEAT_OUTCOME_UNKNOWN)
	if reply.Outcomes[0] == pb.HeartbeatOutcome_HEARTBEAT_OUTCOME_UNKNOWN {
		return r.register(r.ctx)
	}
	return nil
}

// maxWait leaves the last third of the TTL, which a new leader restarts, for the other members. The client may notice
// a second late that the cluster is back.
func (r *Registration) maxWait() time.Duration { return r.ttl*2/3 - time.Second }

// register sends the registration. It does so again if Drain was called meanwhile, whose update it may have overwritten.
func (r *Registration) register(ctx context.Context) error {
	for {
		instance := proto.Clone(r.instance).(*pb.Instance)
		instance.Draining = r.draining.Load()
		_, err := write(ctx, r.client.callsWithin(r.ttl), func(conn caller, id *pb.OperationId) (*pb.RegisterResponse, error) {
			request := &pb.RegisterRequest{Namespace: conn.namespace, Operation: id, Instance: instance, Registration: r.ref.Registration}
			return pb.NewDiscoveryClient(conn).Register(ctx, request)
		})
		if err == nil {
			r.client.instanceID.registered(r.ref)
		}
		r.current.Store(err == nil)
		r.registered = r.registered || err == nil
		r.uncertain = r.uncertain || errors.Is(err, ErrOutcomeUnknown)
		if instance.Draining == r.draining.Load() {
			return err
		}
	}
}

// deregister removes the instance. An uncertain registration may arrive later, until a write has acknowledged its
// operation id. The first request does that, unless an older write is in flight, and the second removes a registration
// that arrived just before. An instance that escapes both gets no heartbeats, and expires.
func (r *Registration) deregister(ctx context.Context, calls caller) error {
	send := func(conn caller, id *pb.OperationId) (*pb.DeregisterResponse, error) {
		return pb.NewDiscoveryClient(conn).Deregister(ctx, &pb.DeregisterRequest{Namespace: conn.namespace, Operation: id, Ref: r.ref})
	}
	_, err := write(ctx, calls, send)
	if r.uncertain {
		_, _ = write(ctx, calls, send)
	}
	return err
}
