package com.babelqueue.connect.benchmark.transforms;

import com.babelqueue.connect.transforms.RouteByUrn;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.sink.SinkRecord;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** A record that only the last of all routes fits. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(
    value = 2,
    jvmArgs = {"-Xmx512m", "-XX:+UseSerialGC"})
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 4, time = 1)
public class ManyRoutesBenchmark {

  /** The size of the envelope, in bytes. */
  @Param("330")
  public int bytes;

  private final RouteByUrn<SinkRecord> ten = new RouteByUrn<>();
  private final RouteByUrn<SinkRecord> thousand = new RouteByUrn<>();
  private SinkRecord record;

  /** Prepares the same record for both. */
  @Setup
  public void prepare() {
    ten.configure(routes(10));
    thousand.configure(routes(1_000));
    record = new SinkRecord("all", 0, null, null, null, Bodies.envelope(bytes), 1);
  }

  private static Map<String, String> routes(int count) {
    StringBuilder routes = new StringBuilder();
    for (int i = 1; i < count; i++) {
      routes.append("urn:babel:team").append(i).append(":*=team").append(i).append(',');
    }
    return Map.of("routes", routes + "urn:babel:orders:*=orders");
  }

  /** The reference. */
  @Benchmark
  public SinkRecord tenRoutes() {
    return ten.apply(record);
  }

  /** A route for each service of a large company. */
  @Benchmark
  public SinkRecord thousandRoutes() {
    return thousand.apply(record);
  }
}
