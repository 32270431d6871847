package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.spring.test.FluxkeeperTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@FluxkeeperTest(znodes = "/config/greeter/greeting=Ahoy")
@ExtendWith(OutputCaptureExtension.class)
class GreeterTest {
    @Test
    void greetsAsConfigured(CapturedOutput output) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).contains("Ahoy from the leader"));
    }
}
