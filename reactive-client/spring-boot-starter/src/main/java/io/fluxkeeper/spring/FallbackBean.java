package io.fluxkeeper.spring;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;

/**
 * Places a bean that yields to those of other libraries, and that their {@code @ConditionalOnBean} must see. No fixed order does both.
 * So the bean is defined before all others, unless another configuration may declare one of its type; it is then defined after all others,
 * if it is still missing. Not part of the API.
 *
 * @hidden
 */
public final class FallbackBean implements Condition {
    FallbackBean() {}

    /** Defines the bean of a {@code @Bean} method that this condition has skipped, if nobody else has defined one of that type. */
    public static BeanDefinitionRegistryPostProcessor ifStillMissing(
            Class<?> type, Class<?> configuration, String method) {
        return registry -> {
            if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors((ListableBeanFactory) registry, type, true, false)
                            .length
                    == 0) {
                RootBeanDefinition definition = new RootBeanDefinition();
                definition.setFactoryBeanName(configuration.getName());
                definition.setUniqueFactoryMethodName(method);
                definition.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
                definition.setDestroyMethodName(AbstractBeanDefinition.INFER_METHOD);
                registry.registerBeanDefinition(method, definition);
            }
        };
    }

    /** Matches if no other configuration declares the type that the method names in {@code @ConditionalOnMissingBean}. */
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata method) {
        Class<?> type =
                method.getAnnotations().get(ConditionalOnMissingBean.class).getClassArray("value")[0];
        ConditionEvaluationReport report =
                ConditionEvaluationReport.get(Objects.requireNonNull(context.getBeanFactory()));
        Deque<String> waiting = new ArrayDeque<>(report.getUnconditionalClasses());
        Set<String> seen = new HashSet<>(Set.of(((MethodMetadata) method).getDeclaringClassName()));
        report.getConditionAndOutcomesBySource().forEach((source, outcomes) -> {
            if (outcomes.isFullMatch() && !source.contains("#")) {
                waiting.add(source);
            } else {
                seen.add(source);
            }
        });
        MetadataReaderFactory readers = new SimpleMetadataReaderFactory(context.getResourceLoader());
        while (!waiting.isEmpty()) {
            String name = waiting.remove();
            AnnotationMetadata configuration = seen.add(name) ? read(readers, name) : null;
            if (configuration != null) {
                if (isUnknownSelector(name, context.getClassLoader())
                        || configuration.getAnnotatedMethods(Bean.class.getName()).stream()
                                .anyMatch(
                                        bean -> isSubtype(bean.getReturnTypeName(), type, context.getClassLoader()))) {
                    return false;
                }
                waiting.addAll(partsOf(configuration));
            }
        }
        return true;
    }

    private static @Nullable AnnotationMetadata read(MetadataReaderFactory readers, String name) {
        try {
            return readers.getMetadataReader(name).getAnnotationMetadata();
        } catch (IOException notOnTheClassPath) {
            return null;
        }
    }

    /** What another library's selector imports cannot be seen from here, so it may declare the bean. */
    private static boolean isUnknownSelector(String name, @Nullable ClassLoader loader) {
        return !name.startsWith("org.springframework.") && isSubtype(name, ImportSelector.class, loader);
    }

    private static boolean isSubtype(String name, Class<?> type, @Nullable ClassLoader loader) {
        try {
            return type.isAssignableFrom(ClassUtils.forName(name, loader));
        } catch (ClassNotFoundException | LinkageError notOnTheClassPath) {
            return false;
        }
    }

    private static List<String> partsOf(AnnotationMetadata configuration) {
        return Stream.of(
                        Stream.of(configuration.getMemberClassNames()),
                        Stream.ofNullable(configuration.getSuperClassName()),
                        configuration.getAnnotations().stream(Import.class)
                                .flatMap(imports -> Stream.of(imports.getStringArray("value"))))
                .flatMap(names -> names)
                .toList();
    }
}
