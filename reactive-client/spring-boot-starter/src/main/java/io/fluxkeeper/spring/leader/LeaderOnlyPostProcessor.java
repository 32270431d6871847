package io.fluxkeeper.spring.leader;

import io.fluxkeeper.spring.SetupException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.reactivestreams.Publisher;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds {@link LeaderOnly} methods, joins their elections, and proxies their beans. */
final class LeaderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    private static final Set<Class<?>> RETURN_TYPES = Set.of(void.class, Mono.class, Flux.class, Publisher.class);

    /** Empty if Fluxkeeper is disabled. Resolved lazily, because post-processors are created before all other beans. */
    private final Supplier<Optional<Leadership>> leadership;

    private final Environment environment;
    private final ConfigurableListableBeanFactory beans;
    private final GuardWarnings warnings;

    /** The names of the beans that this post-processor has proxied. */
    private final Set<String> proxied = ConcurrentHashMap.newKeySet();

    /**
     * Caches each election name with its placeholders resolved. Elections are joined when a bean is created. If a
     * configuration refresh changed the name later, the method would belong to an election that no instance has joined,
     * and would never run.
     */
    private final Map<String, String> electionNames = new ConcurrentHashMap<>();

    LeaderOnlyPostProcessor(
            ObjectProvider<Leadership> provider, Environment environment, ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.warnings = new GuardWarnings(beans);
        this.leadership = SingletonSupplier.of(() -> Optional.ofNullable(provider.getIfAvailable()));
        this.environment = environment;
        advisor = new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(null, LeaderOnly.class, true),
                new LeaderOnlyInterceptor(
                        method -> leadership.get().flatMap(all -> all.leaderTask(electionOf(method)))));
        setBeforeExistingAdvisors(true); // check leadership before @Transactional starts a transaction
        setProxyTargetClass(true);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        Class<?> userClass = ClassUtils.getUserClass(type);
        GuardWarnings.checkClass(userClass);
        if (isEligible(type)) {
            List<Method> guarded = new ArrayList<>();
            ReflectionUtils.doWithMethods(
                    userClass,
                    guarded::add,
                    method -> !method.isBridge() && AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class));
            guarded.forEach(this::register);
            if (proxied.add(name)) {
                if (leadership.get().isPresent()) {
                    warnings.checkMethods(name, userClass, guarded);
                } else {
                    GuardWarnings.disabled(userClass);
                }
            }
        }
        Object proxy = super.postProcessAfterInitialization(bean, name);
        Advisor guard = Objects.requireNonNull(advisor);
        if (proxy instanceof Advised advised && advised.indexOf(guard) == 0) {
            repeatGuard(advised, guard);
        }
        return proxy;
    }

    /**
     * Adds the leadership check ({@code guard}) again at the end of the advisor chain, because any advisor may delay a
     * call, retry it or move it to another thread. Also adds the check right after {@code @Async}, so that it encloses
     * any transaction started on the executor's thread.
     */
    private static void repeatGuard(Advised proxy, Advisor guard) {
        Advisor[] chain = proxy.getAdvisors();
        for (int i = chain.length - 1; i > 0; i--) {
            if (i == chain.length - 1 || chain[i].getAdvice() instanceof AsyncExecutionInterceptor) {
                proxy.addAdvisor(i + 1, guard);
            }
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            boolean guarded = proxied.contains(name)
                    || bean instanceof Advised advised && advised.indexOf(Objects.requireNonNull(advisor)) >= 0;
            if (bean != null && !guarded && isEligible(AopProxyUtils.ultimateTargetClass(bean))) {
                GuardWarnings.unproxied(name, ClassUtils.getUserClass(bean));
            }
        }
    }

    private void register(Method method) {
        String what = "@LeaderOnly cannot be applied to " + ClassUtils.getQualifiedMethodName(method);
        if ((method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) != 0
                || Modifier.isFinal(method.getDeclaringClass().getModifiers())) {
            throw new SetupException(
                    what + ", because a Spring proxy cannot override the method",
                    "Make sure that the method is not private, static or final, and that its class is not final.");
        }
        if (!RETURN_TYPES.contains(method.getReturnType())) {
            throw new SetupException(
                    what + ", because the method is skipped on non-leaders and would have no value to return",
                    "Change the method's return type to void, Mono, Flux or Publisher.");
        }
        leadership.get().ifPresent(all -> all.join(electionOf(method)));
    }

    private String electionOf(Method method) {
        LeaderOnly annotation =
                Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class));
        return electionNames.computeIfAbsent(annotation.value(), environment::resolveRequiredPlaceholders);
    }
}
