package dev.store.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the median and the number formats of {@link MedianRange}. */
class MedianRangeTest {
    @Test
    void medianOfAnOddNumberIsTheOneInTheMiddle() {
        assertThat(MedianRange.of(List.of(9.0, 1.0, 4.0))).isEqualTo(new MedianRange(4, 1, 9));
    }

    @Test
    void medianOfAnEvenNumberIsTheMeanOfTheTwoInTheMiddle() {
        assertThat(MedianRange.of(List.of(4.0, 1.0, 2.0, 9.0))).isEqualTo(new MedianRange(3, 1, 9));
    }

    @Test
    void factorShowsTheSpreadOnlyWhereThereIsOne() {
        assertThat(new MedianRange(2.514, 2.4, 2.61).asFactor()).isEqualTo("2.51× (2.40–2.61)");
        assertThat(new MedianRange(2.5, 2.5, 2.5).asFactor()).isEqualTo("2.50×");
    }

    @Test
    void numbersHaveAboutThreeDigits() {
        assertThat(MedianRange.shorten(0.614)).isEqualTo("0.61");
        assertThat(MedianRange.shorten(61.44)).isEqualTo("61.4");
        assertThat(MedianRange.shorten(12_345.6)).isEqualTo("12,346");
    }
}
