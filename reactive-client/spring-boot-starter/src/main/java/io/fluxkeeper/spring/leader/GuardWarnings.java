package io.fluxkeeper.spring.leader;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Tells the application where {@link LeaderOnly} has no effect. These are no errors, because the code may check leadership itself. */
final class GuardWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(GuardWarnings.class);

    private final ConfigurableListableBeanFactory beans;

    GuardWarnings(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** The annotation can get onto a class only as part of a composed annotation. */
    static void checkClass(Class<?> type) {
        if (AnnotatedElementUtils.hasAnnotation(type, LeaderOnly.class)) {
            LOG.warn(
                    "@LeaderOnly has no effect on the class {}, which runs on every instance. Annotate its methods instead",
                    type.getName());
        }
    }

    static void unproxied(String bean, Class<?> type) {
        LOG.warn(
                "@LeaderOnly has no effect in the bean '{}' ({}), which runs on every instance. Spring did not create it, or"
                        + " created it before the post-processors. Declare it as an ordinary bean on which no"
                        + " BeanPostProcessor depends",
                bean,
                type.getName());
    }

    static void disabled(Class<?> type) {
        LOG.warn("The @LeaderOnly methods of {} never run, because fluxkeeper.enabled is false", type.getName());
    }

    void checkMethods(String bean, Class<?> type, List<Method> guarded) {
        Set<String> lifecycle = lifecycleMethods(bean, type);
        for (Method method : guarded) {
            if (method.getParameterCount() == 0 && lifecycle.contains(method.getName())
                    || AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PostConstruct")
                    || AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PreDestroy")) {
                LOG.warn(
                        "@LeaderOnly cannot be applied to {}, because Spring calls lifecycle methods without the proxy."
                                + " The method runs on every instance. Listen for LeadershipChangedEvent instead",
                        ClassUtils.getQualifiedMethodName(method));
            } else if ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0
                    && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
                LOG.warn(
                        "@LeaderOnly cannot be applied to {}, because the proxy of {} is in another package."
                                + " The method runs on every instance. Make it public or protected",
                        ClassUtils.getQualifiedMethodName(method),
                        type.getName());
            }
        }
        checkSelfCalls(type, guarded);
    }

    private Set<String> lifecycleMethods(String bean, Class<?> type) {
        Set<String> names = new HashSet<>();
        if (beans.containsBeanDefinition(bean)
                && beans.getMergedBeanDefinition(bean) instanceof AbstractBeanDefinition definition) {
            Stream.concat(
                            Stream.ofNullable(definition.getInitMethodNames()),
                            Stream.ofNullable(definition.getDestroyMethodNames()))
                    .flatMap(Stream::of)
                    .forEach(names::add);
        }
        if (names.contains(AbstractBeanDefinition.INFER_METHOD)) {
            names.add(ClassUtils.hasMethod(type, "close") ? "close" : "shutdown");
        }
        if (AutoCloseable.class.isAssignableFrom(type) && !names.contains("")) {
            names.add("close");
        }
        if (InitializingBean.class.isAssignableFrom(type)) {
            names.add("afterPropertiesSet");
        }
        if (DisposableBean.class.isAssignableFrom(type)) {
            names.add("destroy");
        }
        return names;
    }

    private static void checkSelfCalls(Class<?> type, List<Method> guarded) {
        try {
            for (String caller : SelfCalls.find(type, guarded)) {
                LOG.warn(
                        "{}.{} calls a @LeaderOnly method of its own bean. Such a call is not guarded, so the method"
                                + " runs on every instance. Annotate the caller too, or move the method to another bean",
                        type.getName(),
                        caller);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.warn("Cannot check {} for unguarded calls: {}", type.getName(), unreadable.toString());
        }
    }
}
