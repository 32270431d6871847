package io.fluxkeeper.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.config.InvalidSettingException;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.queue.QueueFullException;
import io.fluxkeeper.client.recipe.task.TaskFailedException;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The API has one way for each task, plain results and one exception hierarchy. */
class ApiShapeTest {

    @Test
    void dataAccessReturnsNoWireRecords() {
        assertThat(Stream.of(
                                FluxkeeperClient.class,
                                ZnodeHandle.class,
                                MultiBuilder.class,
                                WhenBuilder.class,
                                Fence.class)
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .map(Method::toGenericString))
                .noneMatch(signature -> signature.contains("ServerReply"));
    }

    @Test
    void administrationAndListingsAreBehindAccessors() {
        assertThat(Stream.of(FluxkeeperClient.class.getMethods()).map(Method::getName))
                .doesNotContain(
                        "status",
                        "settings",
                        "users",
                        "children",
                        "childNames",
                        "list",
                        "attachment",
                        "forRecipe",
                        "recipeHost")
                .contains("admin", "at");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                LeaseLostException.class,
                QueueFullException.class,
                TaskFailedException.class,
                InvalidSettingException.class
            })
    void recipeFailureIsAFluxkeeperException(Class<?> failure) {
        assertThat(failure).isAssignableTo(FluxkeeperException.class);
    }
}
