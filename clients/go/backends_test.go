package store

import (
	"math"
	"testing"
	"time"
)

func TestNewInstanceStartsSlowly(t *testing.T) {
	old, young := &backend{}, &backend{}
	young.started.Store(int64(time.Minute))
	both := newCandidates([]candidate[string]{{old, "old", 1}, {young, "young", 1}}, defaultSlowStart)
	for age, percent := range map[time.Duration]float64{0: 9, 5 * time.Second: 33, 10 * time.Second: 50} {
		picks := 0.0
		for range 10_000 {
			if one, _ := both.choose(time.Minute+age, func(*backend) bool { return false }); one.item == "young" {
				picks++
			}
		}
		if math.Abs(picks/100-percent) > 3 {
			t.Errorf("at the age of %v: %v %% (expected: %v %%)", age, picks/100, percent)
		}
	}
}
