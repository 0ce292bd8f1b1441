package com.babelqueue.connect.benchmark.growth;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.benchmark.growth.Growth.Need;
import com.babelqueue.connect.benchmark.growth.TransformCases.Case;
import com.babelqueue.connect.transforms.ParseJson;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.junit.jupiter.api.Test;

class GrowthTest {
  @Test
  void marksAStepThatCostsMoreThanItsJobNeeds() {
    assertThat(growth(Need.LINEAR, 11.0, 130.0).isTooSteep()).isFalse();
    assertThat(growth(Need.LINEAR, 11.0, 900.0).isTooSteep()).isTrue();
    assertThat(growth(Need.CONSTANT, 9.0, 10.0).isTooSteep()).isTrue();
  }

  @Test
  void hasACaseForEachTransformAndPredicate() {
    List<String> plugins =
        Stream.<Class<?>>of(Transformation.class, Predicate.class)
            .flatMap(type -> ServiceLoader.load(type).stream())
            .filter(plugin -> plugin.type().getPackage().equals(ParseJson.class.getPackage()))
            .map(plugin -> plugin.type().getSimpleName())
            .toList();

    assertThat(TransformCases.all())
        .extracting(each -> each.subject().split(" ", -1)[0])
        .hasSameElementsAs(plugins);
  }

  @Test
  void eachTransformAcceptsItsInputs() throws Exception {
    for (Case each : TransformCases.all()) {
      Case small = new Case(each.subject(), each.dimension(), each.need(), 1, each.input());

      assertThat(TransformGrowth.measure(small, 1, Duration.ZERO)).isNotEmpty();
    }
  }

  private static Growth growth(Need need, double tenfold, double hundredfold) {
    return new Growth("ParseJson", "members", need, 10, List.of(1.0, tenfold, hundredfold));
  }
}
