package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.odradek.spring.EmbeddedOdradek;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.TestExecutionListeners;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.context.support.DependencyInjectionTestExecutionListener;

/** What a test that fails shows. Maven does not run the static classes by itself. */
@ExtendWith(OutputCaptureExtension.class)
class FailureTest {
    static final String OF_THE_LOG = "Kafka Server started";

    abstract static class Failing {
        @Test
        void fails() {
            fail("on purpose");
        }
    }

    static class BrokenBean {
        BrokenBean() {
            throw new IllegalStateException("on purpose");
        }
    }

    @EmbeddedOdradek
    static class Ours extends Failing {}

    @SpringJUnitConfig(Object.class)
    static class OursInAContext extends Ours {}

    @SpringJUnitConfig(BrokenBean.class)
    static class OursInABrokenContext extends Ours {}

    @EmbeddedKafka
    static class Springs extends Failing {}

    @SpringJUnitConfig(Object.class)
    static class SpringsInAContext extends Springs {}

    @EmbeddedOdradek(count = 2, brokers = 3)
    static class TwoCounts extends Failing {}

    @EmbeddedOdradek(brokerPropertiesLocation = "missing.properties")
    static class MissingFile extends Failing {}

    @EmbeddedOdradek(settings = "num.partitions")
    static class MissingValue extends Failing {}

    @EmbeddedOdradek(cleanup = EmbeddedOdradek.Cleanup.RESET)
    @TestExecutionListeners(DependencyInjectionTestExecutionListener.class)
    static class OwnListeners extends OursInAContext {}

    static Throwable failureOf(Class<?> test) {
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(test)).build(), listener);
        return listener.getSummary().getFailures().get(0).getException();
    }

    @ParameterizedTest
    @ValueSource(classes = {Ours.class, OursInAContext.class, SpringsInAContext.class})
    void theFailureHasTheLogOnce(Class<?> test, CapturedOutput output) {
        assertThat(failureOf(test).getSuppressed()).singleElement().asString().contains(OF_THE_LOG);
        assertThat(output.getErr()).doesNotContain(OF_THE_LOG);
    }

    @ParameterizedTest
    @ValueSource(classes = {Springs.class, OursInABrokenContext.class})
    void otherwiseTheLogIsPrinted(Class<?> test, CapturedOutput output) {
        failureOf(test);
        assertThat(output.getErr()).contains(OF_THE_LOG);
    }

    @Test
    void wrongAttributesAreNamed() {
        assertThat(failureOf(TwoCounts.class)).hasMessageContaining("count = 2 and brokers = 3");
        assertThat(failureOf(MissingFile.class)).hasMessageContaining("brokerPropertiesLocation \"missing.properties\"");
        assertThat(failureOf(MissingValue.class)).hasMessageContaining("write name=value");
        assertThat(failureOf(OwnListeners.class)).hasStackTraceContaining("MERGE_WITH_DEFAULTS");
    }
}
