package io.hearsay.internal.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.internal.codec.JsonCodecs;
import org.agrona.LangUtil;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Registers the methods that have one of the {@link ListenerAnnotations}. The listeners are started by
 * {@link HearsayLifecycle}, and stop in Spring's default lifecycle phase, before the web server. The Hearsay node
 * stays open until the beans that depend on it have been destroyed.
 */
public final class HearsayListeners implements BeanPostProcessor, SmartLifecycle
{
    private static final CompletionStage<?> COMPLETED = CompletableFuture.completedStage(null);

    private final ObjectProvider<Hearsay> node;
    private final BeanFactory beans;
    private final Environment environment;
    private final ListenerAnnotations annotations;
    private final List<Supplier<Subscription>> subscribers = new CopyOnWriteArrayList<>();
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final AtomicReference<Runnable> onStopped = new AtomicReference<>();
    private volatile boolean isRunning;

    public HearsayListeners(
        final ObjectProvider<Hearsay> node,
        final BeanFactory beans,
        final Environment environment,
        final ListenerAnnotations annotations)
    {
        this.node = node;
        this.beans = beans;
        this.environment = environment;
        this.annotations = annotations;
    }

    @Override
    public Object postProcessAfterInitialization(final Object bean, final String beanName)
    {
        final int earlierCount = subscribers.size();
        final Class<?> type = AopUtils.getTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, annotations.message()))
        {
            MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Annotation>)method ->
                    AnnotatedElementUtils.findMergedAnnotation(method, annotations.message()))
                .forEach((method, listener) -> add(bean, method, listener));
            MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter)method ->
                    AnnotatedElementUtils.findMergedAnnotation(method, annotations.gap()) != null)
                .forEach(method -> addGapListener(bean, AopUtils.selectInvocableMethod(method, bean.getClass())));
        }
        if (isRunning && subscribers.size() > earlierCount)
        {
            subscribe(); // Beans created after startup, such as lazy beans, are subscribed immediately.
        }
        return bean;
    }

    private void add(final Object bean, final Method declared, final Annotation listener)
    {
        requireEager(declared);
        final Method method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        final ResolvableType parameter = method.getParameterCount() == 1 ?
            ResolvableType.forMethodParameter(method, 0, bean.getClass()) : ResolvableType.NONE;
        final boolean isMessage = parameter.resolve() == Message.class;
        final ResolvableType payload = isMessage ? parameter.getGeneric() : parameter;
        if (payload.resolve(Object.class) == Object.class || payload.hasUnresolvableGenerics())
        {
            throw new IllegalStateException("@HearsayListener method " + method + " must have one parameter of type " +
                "T or Message<T>, where T is String, byte[], a class such as a record, or a generic type with all of " +
                "its type arguments, such as List<Order>.");
        }

        final String name = attribute(listener, "value");
        final String executor = attribute(listener, "executor");
        final SubscriptionOptions durability = durability(declared, listener);
        requireObservableResult(AopUtils.getTargetClass(bean), declared, durability.durable() != null);
        ReflectionUtils.makeAccessible(method);
        final Function<Message<?>, CompletionStage<?>> handler =
            message -> call(bean, method, isMessage ? message : message.value());
        subscribers.add(() ->
        {
            final Topic<?> topic = node.getObject().topic(name, codec(resolved(payload)));
            final SubscriptionOptions options =
                executor.isEmpty() ? durability : durability.executor(beans.getBean(executor, Executor.class));
            return method.getReturnType() == void.class ?
                topic.subscribe(handler::apply, options) : topic.subscribeAsync(handler, options);
        });
    }

    private String attribute(final Annotation listener, final String name)
    {
        return environment.resolveRequiredPlaceholders((String)AnnotationUtils.getValue(listener, name));
    }

    /** A name that resolves to an empty string is invalid, so that an empty variable cannot disable durability. */
    private SubscriptionOptions durability(final Method method, final Annotation listener)
    {
        final String name = attribute(listener, "durable");
        final String attempts = attribute(listener, "maxAttempts").strip();
        if (attempts.isEmpty() && "".equals(AnnotationUtils.getValue(listener, "durable")))
        {
            return SubscriptionOptions.defaults();
        }

        try
        {
            final SubscriptionOptions options = SubscriptionOptions.defaults().durable(name);
            return attempts.isEmpty() ? options : options.maxAttempts(Integer.parseInt(attempts));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalStateException("Cannot register the listener " + method + " with durable='" + name +
                "' and maxAttempts='" + attempts + "'. Set durable to a name, and maxAttempts, which is optional, " +
                "to a positive number.", ex);
        }
    }

    private static void requireObservableResult(final Class<?> owner, final Method method, final boolean isDurable)
    {
        final Class<?> type = method.getReturnType();
        final boolean isStage = CompletionStage.class.isAssignableFrom(type);
        final boolean isFuture = Future.class.isAssignableFrom(type);
        final boolean isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class) ||
            AnnotatedElementUtils.hasAnnotation(owner, Async.class);
        // Spring fails each call of an @Async method whose declared stage is not also a future.
        if (isStage ? isAsync && !isFuture : isDurable && (isAsync || isFuture))
        {
            throw new IllegalStateException("The listener " + method + " finishes asynchronously, but its return " +
                "type cannot report when it has succeeded. Return a CompletableFuture.");
        }
    }

    private static void requireEager(final Method method)
    {
        final Class<?> type = method.getReturnType();
        if (!CompletionStage.class.isAssignableFrom(type) && (Flow.Publisher.class.isAssignableFrom(type) ||
            ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null))
        {
            throw new IllegalStateException("The listener " + method + " returns a reactive type, to which nothing " +
                "would subscribe. Return a CompletionStage instead, for example with then().toFuture().");
        }
        if (KotlinDetector.isSuspendingFunction(method))
        {
            throw new IllegalStateException("The listener " + method + " is a suspending function, which Hearsay " +
                "cannot call. Remove the modifier, and return a CompletionStage from CoroutineScope.future.");
        }
    }

    /**
     * Returns the application's codec bean for a type, or the default codec. The application's mapper bean is not a
     * suitable default, because its settings would not match publishers that use {@link Codec#json(Class)}.
     */
    private Codec<?> codec(final ResolvableType type)
    {
        return beans.<Codec<?>>getBeanProvider(ResolvableType.forClassWithGenerics(Codec.class, type))
            .getIfAvailable(() -> defaultCodec(type));
    }

    private static Codec<?> defaultCodec(final ResolvableType payload)
    {
        if (payload.hasGenerics())
        {
            return JsonCodecs.create(payload.getType());
        }
        final Class<?> type = payload.toClass();
        if (type == String.class)
        {
            return Codec.text();
        }
        return type == byte[].class ? Codec.bytes() : Codec.json(type);
    }

    /** Replaces the type variables of the bean's superclasses, and the wildcards that Kotlin adds, with classes. */
    private static ResolvableType resolved(final ResolvableType type)
    {
        if (!type.hasGenerics())
        {
            return ResolvableType.forClass(ClassUtils.resolvePrimitiveIfNecessary(type.toClass()));
        }
        return ResolvableType.forClassWithGenerics(type.toClass(),
            Arrays.stream(type.getGenerics()).map(HearsayListeners::resolved).toArray(ResolvableType[]::new));
    }

    private void addGapListener(final Object bean, final Method method)
    {
        if (method.getParameterCount() != 1 || method.getParameterTypes()[0] != Gap.class)
        {
            throw new IllegalStateException(
                "@HearsayGapListener method " + method + " must have one parameter of type " + Gap.class.getName() +
                ".");
        }

        requireEager(method);
        ReflectionUtils.makeAccessible(method);
        subscribers.add(() -> node.getObject().onGap(gap -> call(bean, method, gap).exceptionally(failure ->
        {
            System.getLogger("io.hearsay")
                .log(System.Logger.Level.ERROR, "The gap listener " + method + " has failed.", failure);
            return null;
        })));
    }

    /** Invokes a listener without holding a lock, so that a blocked listener does not block other listeners. */
    private CompletionStage<?> call(final Object bean, final Method method, final Object argument)
    {
        activeCalls.incrementAndGet();
        try
        {
            if (ReflectionUtils.invokeMethod(method, bean, argument) instanceof CompletionStage<?> stage)
            {
                activeCalls.incrementAndGet();
                return stage.whenComplete((result, failure) -> onCallEnded());
            }
        }
        catch (final UndeclaredThrowableException ex)
        {
            // The wrapper of a checked exception has no message for the log and the health notice.
            LangUtil.rethrowUnchecked(ex.getCause());
        }
        finally
        {
            onCallEnded();
        }
        return COMPLETED;
    }

    private void onCallEnded()
    {
        activeCalls.decrementAndGet();
        notifyIfStopped();
    }

    private void notifyIfStopped()
    {
        final Runnable callback = !isRunning && activeCalls.get() == 0 ? onStopped.getAndSet(null) : null;
        if (callback != null)
        {
            callback.run();
        }
    }

    private synchronized void subscribe()
    {
        while (isRunning && subscriptions.size() < subscribers.size())
        {
            subscriptions.add(subscribers.get(subscriptions.size()).get());
        }
    }

    @Override
    public void start()
    {
        if (node.getObject().state() == Hearsay.State.CLOSED)
        {
            throw new IllegalStateException("Cannot start the application context again, because stopping it has " +
                "closed its Hearsay node. Create a new context.");
        }

        isRunning = true;
        subscribe();
    }

    /** Keeps the listeners subscribed while Spring 7 pauses a cached test context, whose node keeps running. */
    public boolean isPauseable()
    {
        return false;
    }

    /** Closes the subscriptions, so that durable listeners leave their remaining messages to the next start. */
    @Override
    public synchronized void stop()
    {
        isRunning = false;
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }

    /**
     * Stops the listeners, and runs the callback once all calls and their stages have completed. Spring waits for
     * the callback no longer than its shutdown phase timeout.
     */
    @Override
    public void stop(final Runnable callback)
    {
        stop();
        onStopped.set(callback);
        notifyIfStopped();
    }

    @Override
    public boolean isRunning()
    {
        return isRunning;
    }
}
