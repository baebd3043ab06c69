package store

import (
	"context"
	"math/rand/v2"
	"sync"

	pb "store.dev/store/storev1"
)

// operationWindow is the number of responses that the members keep for one client.
const operationWindow = 4096

// sequencer assigns the operation ids that make retries idempotent. It never runs further ahead of the oldest write
// in flight than the members keep responses.
type sequencer struct {
	clientID uint64
	window   chan struct{} // Holds an element for each number from lowest to next-1.

	mu           sync.Mutex
	lowest, next uint64
	finished     [operationWindow]bool
}

func newSequencer() *sequencer {
	// The operating system seeds this generator, and an application cannot reseed it.
	return &sequencer{clientID: max(rand.Uint64(), 1), window: make(chan struct{}, operationWindow), lowest: 1, next: 1}
}

func (s *sequencer) begin(ctx context.Context) (*pb.OperationId, error) {
	select {
	case s.window <- struct{}{}:
	case <-ctx.Done():
		return nil, contextError(ctx.Err())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next++
	return &pb.OperationId{ClientId: s.clientID, Sequence: s.next - 1, AcknowledgedBelow: s.lowest}, nil
}

// end records that the operation will not be sent again.
func (s *sequencer) end(id *pb.OperationId) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finished[id.Sequence%operationWindow] = true
	for s.finished[s.lowest%operationWindow] {
		s.finished[s.lowest%operationWindow] = false
		s.lowest++
		<-s.window
	}
}
