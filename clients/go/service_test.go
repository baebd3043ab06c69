package store_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func instance(id string, port, weight int) store.Instance {
	return store.Instance{Service: "s", Node: "n", ID: id, Address: "127.0.0.1", Port: port, Weight: weight}
}

func ref(id string) *pb.InstanceRef { return &pb.InstanceRef{Service: "s", Node: "n", Id: id} }

func (f *fixture) discovery() pb.DiscoveryClient { return pb.NewDiscoveryClient(f.admin.Conn()) }

// registered also lists the instances that get no traffic.
func (f *fixture) registered() []*pb.InstanceState {
	return must(f.discovery().Resolve(f.ctx, &pb.ResolveRequest{Namespace: f.namespace, Service: "s", Every: true, Read: &pb.ReadOptions{}})).Instances
}

func (f *fixture) awaitInstances(service *store.Service, ids ...string) {
	for !slices.EqualFunc(service.Instances(), ids, func(i store.Instance, id string) bool { return i.ID == id }) {
		must(service.Next(f.ctx))
	}
}

// awaitShare waits until about that percentage of the picks return true.
func (f *fixture) awaitShare(percent int, pick func() bool) {
	f.Helper()
	f.eventually(func() bool {
		count := 0
		for range 100 {
			if pick() {
				count++
			}
		}
		return count >= percent-3 && count <= percent+3
	})
}

func TestPickFollowsWeightsAndDrain(t *testing.T) {
	parallel(t, func(f *fixture) {
		service := must(f.admin.SubscribeService(f.ctx, "s"))
		f.is(errOf(service.Pick()), store.ErrNoInstances)
		a := must(f.admin.Register(f.ctx, instance("a", 80, 300), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", 81, 0), testTimeout))
		f.awaitInstances(service, "a", "b")
		f.awaitShare(75, func() bool { return must(service.Pick()).ID == "a" })
		ctx, cancel := context.WithCancel(f.ctx)
		go a.Drain(ctx, time.Hour)
		f.awaitInstances(service, "b")
		f.equal(len(f.registered()), 2)
		cancel()
		f.eventually(func() bool { return len(f.registered()) == 1 })
	})
}

func TestServiceResumesFromKnownState(t *testing.T) {
	parallel(t, func(f *fixture) {
		a := must(f.admin.Register(f.ctx, instance("a", 80, 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("b", 81, 1), testTimeout))
		p := f.proxy()
		service := must(f.clientVia(testTimeout, p).SubscribeService(f.ctx, "s"))
		f.awaitInstances(service, "a", "b")
		p.disconnect()
		f.ok(a.Deregister(f.ctx))
		must(f.admin.Register(f.ctx, instance("c", 82, 1), testTimeout))
		f.equal(service.Instances()[0].ID, "a")
		var known atomic.Int64
		p.inject(func(_ context.Context, _ string, isResponse bool) error {
			if request := (&pb.SubscribeRequest{}); !isResponse && p.lastRequest("Subscribe", request) == nil && len(request.Commands) > 0 {
				known.Add(int64(len(request.Commands[0].GetServices().GetKnown())))
			}
			return nil
		})
		f.awaitInstances(service, "b", "c")
		f.equal(known.Load() > 0, true)
	})
}

func TestExpiredInstanceGetsTrafficOnlyUnderProtection(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		healthy := must(f.admin.Register(f.ctx, instance("a", 80, 1), testTimeout))
		must(f.clientVia(testTimeout, p).Register(f.ctx, instance("b", 81, 1), time.Second))
		service := must(f.admin.SubscribeService(f.ctx, "s"))
		p.disconnect()
		f.awaitInstances(service, "a")
		policy := &pb.ServicePolicy{ProtectPercent: proto.Int32(100)}
		must(f.discovery().SetPolicy(f.ctx, &pb.SetPolicyRequest{Namespace: f.namespace, Service: "s", Policy: policy}))
		f.awaitInstances(service, "a", "b")
		p.inject(nil)
		f.ok(healthy.Deregister(f.ctx))
	})
}

func TestRemovedInstanceReturnsWithOperatorsDrain(t *testing.T) {
	parallel(t, func(f *fixture) {
		must(f.client().Register(f.ctx, instance("a", 80, 1), time.Second))
		must(f.discovery().UpdateInstance(f.ctx, &pb.UpdateInstanceRequest{Namespace: f.namespace, Ref: ref("a"), Draining: proto.Bool(true)}))
		must(f.discovery().Deregister(f.ctx, &pb.DeregisterRequest{Namespace: f.namespace, Ref: ref("a")}))
		f.eventually(func() bool { return len(f.registered()) == 1 })
		f.equal(f.registered()[0].Instance.Draining, true)
	})
}

func TestDrainSparesSuccessor(t *testing.T) {
	parallel(t, func(f *fixture) {
		old := must(f.admin.Register(f.ctx, instance("a", 80, 1), testTimeout))
		must(f.admin.Register(f.ctx, instance("a", 81, 1), testTimeout))
		f.ok(old.Drain(f.ctx, 0))
		f.equal(f.registered()[0].Instance.Draining, false)
	})
}

func TestCancelledRegistrationIsWithdrawn(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.inject(hangResponses("Register"))
		ctx, cancel := context.WithCancel(f.ctx)
		go f.clientVia(testTimeout, p).Register(ctx, instance("a", 80, 1), time.Hour)
		f.eventually(func() bool { return len(f.registered()) == 1 })
		cancel()
		f.eventually(func() bool { return len(f.registered()) == 0 })
	})
}

func TestApplicationRestartsDuringOutage(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		options := []store.Option{store.WithEndpoints(p.address), store.WithCA(""), store.WithServiceCache(f.TempDir())}
		must(f.admin.Register(f.ctx, instance("a", 80, 1), testTimeout))
		earlier := f.client(options...)
		f.awaitInstances(must(earlier.SubscribeService(f.ctx, "s")), "a")
		must(earlier.SubscribeService(f.ctx, "missing"))
		earlier.Close()
		p.disconnect()

		client := f.client(options...)
		service := must(client.SubscribeService(f.ctx, "s"))
		f.equal(must(service.Pick()).Port, 80)
		f.equal(must(client.SubscribeService(f.ctx, "missing")).Instances(), "[]")
		must(client.RegisterEventually(f.ctx, instance("a", 81, 1), time.Hour))
		p.inject(nil)
		f.eventually(func() bool { return must(service.Pick()).Port == 81 })
	})
}

func TestInvalidInstanceIsReportedAfterOutage(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		p.disconnect()
		invalid := store.Instance{Service: "no spaces", Address: "127.0.0.1", Port: 80}
		registration := must(f.clientVia(testTimeout, p).RegisterEventually(f.ctx, invalid, time.Hour))
		p.inject(nil)
		await(f, registration.Context().Done())
		f.is(context.Cause(registration.Context()), store.ErrInvalidArgument)
	})
}

func TestFailedDrainDeregistersAndStillWaits(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		registration := must(f.clientVia(testTimeout, p).Register(f.ctx, instance("a", 80, 1), time.Hour))
		p.inject(refuse("UpdateInstance", "NO_SPACE"))
		drained := async(func() error { return registration.Drain(f.ctx, time.Hour) })
		f.eventually(func() bool { return len(f.registered()) == 0 })
		f.put("round trip", "")
		f.equal(len(drained), 0)
	})
}
