package store

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"sync/atomic"
)

// goldenStep is 2^64 divided by the golden ratio. Any run of its multiples is spread evenly over the uint64 range.
const goldenStep = 0x9E3779B97F4A7C15

// weighted picks from a fixed list in proportion to positive weights, evenly spread and without a lock.
type weighted[T any] struct {
	items    []T
	sums     []uint64 // The total weight of the items up to and including each one.
	position atomic.Uint64
}

func newWeighted[T any](items []T, weight func(T) int) *weighted[T] {
	w := &weighted[T]{items: items}
	var sum uint64
	for _, item := range items {
		sum += uint64(max(weight(item), 1))
		w.sums = append(w.sums, sum)
	}
	w.position.Store(rand.Uint64()) // Clients that get the same list must not all start with the same item.
	return w
}

func (w *weighted[T]) pick() (item T, ok bool) {
	if len(w.items) == 0 {
		return item, false
	}
	point, _ := bits.Mul64(w.position.Add(goldenStep), w.sums[len(w.sums)-1])
	index, _ := slices.BinarySearch(w.sums, point+1)
	return w.items[index], true
}
