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

/** Without its deprecated parts, the API has one way for each task, plain results and one exception hierarchy. */
class ApiShapeTest {
    private static Stream<Method> currentMethods(Class<?> type) {
        return Stream.of(type.getMethods()).filter(method -> !method.isAnnotationPresent(Deprecated.class));
    }

    @Test
    void dataAccessReturnsNoWireRecords() {
        assertThat(Stream.of(
                                FluxkeeperClient.class,
                                ZnodeHandle.class,
                                MultiBuilder.class,
                                WhenBuilder.class,
                                Fence.class)
                        .flatMap(ApiShapeTest::currentMethods)
                        .map(Method::toGenericString))
                .noneMatch(signature -> signature.contains("ServerReply"));
    }

    @Test
    void administrationAndListingsAreBehindAccessors() {
        assertThat(currentMethods(FluxkeeperClient.class).map(Method::getName))
                .doesNotContain("status", "settings", "users", "children", "childNames", "list")
                .contains("admin", "at");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.Locks", "leader.Elections", "member.Groups", "member.Services"})
    void duplicateRecipeIsDeprecated(String name) throws ClassNotFoundException {
        assertThat(Class.forName("io.fluxkeeper.client.recipe." + name)).hasAnnotation(Deprecated.class);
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
