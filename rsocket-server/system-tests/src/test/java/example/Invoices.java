package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.testing.simulated.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import reactor.core.publisher.Mono;

/** An application with a bug that a simulation finds, and its repair. */
public final class Invoices {
    /** Stands for the application's database, as does the next. */
    private final List<Integer> numbers = new ArrayList<>();

    private long highestFence;

    /** Takes the next number, renders the invoice, and stores it. */
    public Mono<?> issue(Fence fence) {
        int number = numbers.size() + 1;
        return Mono.delay(Duration.ofMillis(500)).doOnNext(rendered -> numbers.add(number));
    }

    public Mono<?> issueFenced(Fence fence) {
        highestFence = Math.max(highestFence, fence.number());
        int number = numbers.size() + 1;
        return Mono.delay(Duration.ofMillis(500))
                .filter(rendered -> fence.number() == highestFence)
                .doOnNext(rendered -> numbers.add(number));
    }

    public static void haveUniqueNumbers(SimulatedEnsemble ensemble, BiFunction<Invoices, Fence, Mono<?>> issue) {
        Invoices invoices = new Invoices();
        for (String name : List.of("billing-1", "billing-2")) {
            ensemble.start(
                    name,
                    client -> DistributedLock.of("/locks/invoices")
                            .using(client, fence -> issue.apply(invoices, fence))
                            .onErrorComplete(LeaseLostException.class)
                            .repeat());
        }
        ensemble.troubleFor(Duration.ofSeconds(10));
        ensemble.runUntil(() -> invoices.numbers.size() >= 20);
        assertThat(invoices.numbers).doesNotHaveDuplicates();
    }
}
