package dev.store.bench.soak;

import java.util.List;

/** The samples of one metric from one source, in the order of their times. */
record Series(List<Point> points) {
    record Point(double minute, double value) {}

    Series since(double minute) {
        return new Series(
                points.stream().filter(point -> point.minute >= minute).toList());
    }

    Point last() {
        return points.get(points.size() - 1);
    }

    double highest() {
        return points.stream().mapToDouble(Point::value).max().orElse(0);
    }

    /** Returns the slope of the least-squares line, which needs two points. */
    double growthPerHour() {
        double meanMinute = points.stream().mapToDouble(Point::minute).average().orElse(0);
        double covariance = 0;
        double variance = 0;
        for (Point point : points) {
            double offset = point.minute - meanMinute;
            covariance += offset * (point.value - last().value);
            variance += offset * offset;
        }
        return 60 * covariance / variance;
    }
}
