package io.hearsay.internal.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Registers the methods that have one of the {@link ListenerAnnotations}. The listeners are started by
 * {@link HearsayLifecycle}, and stop in Spring's default lifecycle phase, before the web server. The Hearsay node
 * stays open until the beans that depend on it have been destroyed.
 */
public final class HearsayListeners implements BeanPostProcessor, SmartLifecycle
{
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
                .forEach((method, listener) -> add(
                    bean, AopUtils.selectInvocableMethod(method, bean.getClass()),
                    environment.resolveRequiredPlaceholders((String)AnnotationUtils.getValue(listener)),
                    environment.resolveRequiredPlaceholders((String)AnnotationUtils.getValue(listener, "executor"))));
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

    private void add(final Object bean, final Method method, final String topic, final String executor)
    {
        final ResolvableType parameter = method.getParameterCount() == 1 ?
            ResolvableType.forMethodParameter(method, 0, bean.getClass()) : ResolvableType.NONE;
        final boolean isMessage = parameter.resolve() == Message.class;
        final ResolvableType payload = isMessage ? parameter.getGeneric() : parameter;
        if (payload.resolve(Object.class) == Object.class || payload.hasGenerics())
        {
            throw new IllegalStateException("@HearsayListener method " + method + " must have one parameter of type " +
                "T or Message<T>, where T is String, byte[] or a class without type parameters, such as a record.");
        }

        requireEager(method);
        ReflectionUtils.makeAccessible(method);
        subscribers.add(() -> node.getObject().topic(topic, codec(payload.toClass())).subscribe(
            message -> call(bean, method, isMessage ? message : message.value()),
            executor.isEmpty() ? SubscriptionOptions.defaults() :
            SubscriptionOptions.defaults().executor(beans.getBean(executor, Executor.class))));
    }

    private static void requireEager(final Method method)
    {
        final Class<?> type = method.getReturnType();
        if (!CompletionStage.class.isAssignableFrom(type) && (Flow.Publisher.class.isAssignableFrom(type) ||
            ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null))
        {
            throw new IllegalStateException("The listener " + method + " returns a reactive type, to which nothing " +
                "would subscribe. Return void, and block on the result so that messages are processed in order.");
        }
    }

    /**
     * Returns the application's codec bean for a type, or the default codec. The application's mapper bean is not a
     * suitable default, because its settings would not match publishers that use {@link Codec#json(Class)}.
     */
    private Codec<?> codec(final Class<?> type)
    {
        final ResolvableType codecType =
            ResolvableType.forClassWithGenerics(Codec.class, ClassUtils.resolvePrimitiveIfNecessary(type));
        return beans.<Codec<?>>getBeanProvider(codecType).getIfAvailable(() ->
            type == String.class ? Codec.text() : type == byte[].class ? Codec.bytes() : Codec.json(type));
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
        subscribers.add(() -> node.getObject().onGap(gap -> call(bean, method, gap)));
    }

    /** Invokes a listener without holding a lock, so that a blocked listener does not block other listeners. */
    private void call(final Object bean, final Method method, final Object argument)
    {
        activeCalls.incrementAndGet();
        try
        {
            ReflectionUtils.invokeMethod(method, bean, argument);
        }
        finally
        {
            activeCalls.decrementAndGet();
            notifyIfStopped();
        }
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

    /** Closes the subscriptions, so that a node with a journal keeps their remaining messages for its next start. */
    @Override
    public synchronized void stop()
    {
        isRunning = false;
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }

    /**
     * Stops the listeners, and runs the callback once all listener calls in progress have returned. Spring waits for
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
