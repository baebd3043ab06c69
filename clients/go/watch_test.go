package store_test

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"

	"store.dev/store"
	pb "store.dev/store/storev1"
)

func TestWatchResumesWithoutGapOrDuplicate(t *testing.T) {
	parallel(t, func(f *fixture) {
		p := f.proxy()
		watch := must(f.clientVia(testTimeout, p).Watch(f.ctx, "a", store.WatchOptions{}))
		for range 3 {
			p.disconnect()
			missed := f.put("a", "")
			p.inject(nil)
			later := f.put("a", "")
			f.equal(must(watch.Next(f.ctx)).Revision, missed)
			f.equal(must(watch.Next(f.ctx)).Revision, later)
		}
		watch.Close()
		f.is(errOf(watch.Next(f.ctx)), store.ErrClosed)
	})
}

func TestCompactionDuringDisconnect(t *testing.T) {
	alone(t, func(f *fixture) {
		p := f.proxy()
		client := f.clientVia(testTimeout, p)
		watch := must(client.Watch(f.ctx, "a", store.WatchOptions{}))
		mirror := must(client.Watch(f.ctx, "a", store.WatchOptions{Snapshot: true}))
		f.equal(must(mirror.Next(f.ctx)).Snapshot, true)
		p.disconnect()
		f.put("a", "1")
		revision := f.put("a", "2")
		must(pb.NewKVClient(f.admin.Conn()).Compact(f.ctx, &pb.CompactRequest{Revision: revision}))
		p.inject(nil)
		var failure *store.Error
		f.equal(errors.As(errOf(watch.Next(f.ctx)), &failure), true)
		f.is(failure, store.ErrCompacted)
		f.equal(failure.Details["compact_revision"], revision)
		f.equal(must(mirror.Next(f.ctx)).Entries, []store.Entry{f.get("a")})
	})
}

func TestUnreadWatchDelaysNothingAndLosesNothing(t *testing.T) {
	parallel(t, func(f *fixture) {
		slow, fast := must(f.admin.Watch(f.ctx, "a", store.WatchOptions{})), must(f.admin.Watch(f.ctx, "a", store.WatchOptions{}))
		var revisions []int64
		for i := range 12 { // More than the connection's flow control window.
			revisions = append(revisions, f.put("a", strings.Repeat("x", 500_000)))
			f.equal(must(fast.Next(f.ctx)).Revision, revisions[i])
		}
		for _, revision := range revisions {
			f.equal(must(slow.Next(f.ctx)).Revision, revision)
		}
	})
}

func TestWatchesAtStreamLimitDoNotStarveCalls(t *testing.T) {
	parallel(t, func(f *fixture) {
		client := f.clientVia(testTimeout, f.proxy(grpc.MaxConcurrentStreams(2)))
		must(client.Watch(f.ctx, "a", store.WatchOptions{}))
		must(client.Watch(f.ctx, "b", store.WatchOptions{}))
		must(client.SubscribeService(f.ctx, "s"))
		must(client.Put(f.ctx, "a", nil))
	})
}

// fragmenter sends the requested revision in two fragments, and fails its first stream between them.
type fragmenter struct {
	pb.UnimplementedWatchServer
	failed atomic.Bool
}

func (s *fragmenter) Watch(stream pb.Watch_WatchServer) error {
	request, _ := stream.Recv()
	revision := request.GetCreate().GetStartRevision()
	events := []*pb.Event{{Entry: &pb.KeyValue{ModRevision: revision}}}
	stream.Send(&pb.WatchResponse{Created: &pb.WatchCreated{StartRevision: revision}})
	stream.Send(&pb.WatchResponse{Revision: revision, Events: events, Fragment: true})
	if !s.failed.Swap(true) {
		return errCut
	}
	return stream.Send(&pb.WatchResponse{Revision: revision, Events: events})
}

func TestInterruptedRevisionArrivesWhole(t *testing.T) {
	parallel(t, func(f *fixture) {
		server := grpc.NewServer()
		pb.RegisterWatchServer(server, &fragmenter{})
		client := f.client(store.WithEndpoints(f.serve(server).String()), store.WithCA(""))
		update := must(must(client.Watch(f.ctx, "a", store.WatchOptions{Revision: 7})).Next(f.ctx))
		f.equal([]any{update.Revision, len(update.Events)}, "[7 2]")
	})
}
